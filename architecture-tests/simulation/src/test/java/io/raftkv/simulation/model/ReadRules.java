package io.raftkv.simulation.model;

import io.raftkv.application.api.kv.KvRequest;
import io.raftkv.application.api.kv.PageQuery;
import io.raftkv.application.api.kv.PageReply;
import io.raftkv.application.api.kv.ReadConsistency;
import io.raftkv.application.api.kv.ReadFailure;
import io.raftkv.application.api.kv.ReadReply;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.key.KeyRanges;
import io.raftkv.domain.mvcc.VersionedValue;
import io.raftkv.simulation.engine.RareEvent;
import io.raftkv.simulation.engine.Simulator;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** The rules for reads of keys, for lists and for backups. */
public final class ReadRules {
  private final Simulator simulator;
  private final Timeline timeline;
  private final RightsRules rights;

  /** The newest version of each key that each node has shown or acknowledged, by its position. */
  private final Map<Shown, NavigableMap<Long, Integer>> shown = new HashMap<>();

  private record Shown(String node, Key key) {}

  /** The first and the last state that a part of a list may show. */
  private record States(int first, int last) {}

  ReadRules(Simulator simulator, Timeline timeline, RightsRules rights) {
    this.simulator = simulator;
    this.timeline = timeline;
    this.rights = rights;
  }

  void replied(Operation operation, String node, Object reply) {
    switch (reply) {
      case ReadReply.Found(VersionedValue seen, _) -> check(operation, node, seen);
      case ReadReply.NotFound _ -> check(operation, node, null);
      case PageReply.Page page ->
          check(operation, ((KvRequest.Scan) operation.request).query(), page);
      case ReadFailure.Compacted _ -> {
        simulator.count(RareEvent.READ_COMPACTED);
        simulator.check(
            operation.request instanceof KvRequest.Get get && get.revision() != KvRequest.Get.NOW,
            () -> operation + " names no revision, and is told that it is compacted");
      }
      case ReadFailure.Denied _ ->
          simulator.check(operation.user == SimulatedUser.GUEST, () -> operation + " is denied");
      default -> {}
    }
    operation.decided = reply instanceof ReadFailure ? -1 : timeline.now();
  }

  private void check(Operation operation, String node, @Nullable VersionedValue seen) {
    KvRequest.Get get = (KvRequest.Get) operation.request;
    KeyHistory history = timeline.of(operation.user.toStore(get.key()));
    boolean isRight;
    if (get.revision() != KvRequest.Get.NOW) {
      isRight = history.isLeftBy(history.changeAt(get.revision()), seen);
    } else {
      boolean isStale = get.consistency() == ReadConsistency.STALE;
      List<Version> allowed =
          history.since(
              isStale ? shownBefore(node, history.key, operation.invokedNanos) : operation.invoked);
      Optional<Version> version = allowed.stream().filter(one -> one.matches(seen)).findFirst();
      version.ifPresent(found -> show(node, found));
      isRight = version.isPresent();
    }
    simulator.check(
        isRight, () -> operation + " at " + node + " must not find " + Descriptions.of(seen));
    simulator.check(
        get.consistency() == ReadConsistency.STALE
            || !rights.lacks(operation.user, false, operation.invokedNanos, simulator.nanos()),
        () -> operation + " uses a revoked right");
  }

  /** Notes that a node has shown a version, and must never show an earlier one. */
  void show(String node, Version version) {
    if (version.step > shownBefore(node, version.key, Long.MAX_VALUE)) {
      shown
          .computeIfAbsent(new Shown(node, version.key), _ -> new TreeMap<>())
          .put(simulator.nanos(), version.step);
    }
  }

  private int shownBefore(String node, Key key, long nanos) {
    Map.Entry<Long, Integer> last =
        shown.getOrDefault(new Shown(node, key), Collections.emptyNavigableMap()).lowerEntry(nanos);
    return last == null ? 0 : last.getValue();
  }

  private void check(Operation operation, PageQuery query, PageReply.Page page) {
    List<Key> keys =
        page.entries().stream().map(entry -> operation.user.toStore(entry.key())).toList();
    KeyRanges ranges = KeyRanges.of(query.ranges().stream().map(operation.user::toStore).toList());
    simulator.check(
        List.copyOf(new TreeSet<>(keys)).equals(query.reverse() ? keys.reversed() : keys)
            && keys.stream().allMatch(ranges::contains)
            && (page.hasMore() ? keys.size() == query.limit() : keys.size() <= query.limit()),
        () -> operation + " gets a malformed page: " + Descriptions.of(page));
    simulator.check(
        keys.isEmpty()
            || query.consistency() == ReadConsistency.STALE
            || !rights.lacks(operation.user, false, operation.invokedNanos, simulator.nanos()),
        () -> operation + " uses a revoked right");
    Map<Key, VersionedValue> seen = new HashMap<>();
    page.entries()
        .forEach(entry -> seen.put(operation.user.toStore(entry.key()), entry.versioned()));
    KeyRange read = KeyRange.ALL;
    if (page.hasMore() && !keys.isEmpty()) {
      read = query.reverse() ? read.from(keys.getLast(), true) : read.to(keys.getLast(), true);
    }
    for (KeyRange range : ranges.parts()) {
      if (!range.and(read).isEmpty()) {
        var _ =
            statesOfParts(
                range.and(read),
                seen,
                operation.invoked,
                operation.invokedNanos,
                operation.toString());
      }
    }
  }

  /**
   * Checks a backup that was asked for in this state. The keys of each group are a state of the
   * time since then, and no step is in it in part. Without a quorum, each key has some version that
   * it had.
   */
  public void checkBackup(Map<Key, VersionedValue> keys, int invoked, boolean hasQuorum) {
    if (!hasQuorum) {
      keys.forEach(
          (key, seen) ->
              simulator.check(
                  timeline.of(key).versions.stream().anyMatch(version -> version.matches(seen)),
                  () -> "a backup has " + key.utf8() + "=" + Descriptions.of(seen)));
      return;
    }
    Map<BitSet, States> parts =
        statesOfParts(KeyRange.ALL, keys, invoked, Long.MAX_VALUE, "a backup");
    for (int number = invoked + 1; number <= timeline.now(); number++) {
      Timeline.Step step = timeline.step(number);
      List<States> touched =
          step.versions.keySet().stream()
              .map(key -> parts.get(timeline.partOf(key)))
              .filter(Objects::nonNull)
              .toList();
      simulator.check(
          touched.stream().allMatch(states -> states.last() >= step.number)
              || touched.stream().allMatch(states -> states.first() < step.number),
          () -> "a backup has a part of " + step);
    }
  }

  /**
   * Checks that the keys which no shard separates are as in one state, and returns those states.
   */
  private Map<BitSet, States> statesOfParts(
      KeyRange range,
      Map<Key, VersionedValue> seen,
      int invoked,
      long invokedNanos,
      String reader) {
    seen.keySet().forEach(timeline::of);
    Map<BitSet, List<KeyHistory>> parts = new LinkedHashMap<>();
    timeline
        .of(range)
        .forEach(
            history ->
                parts
                    .computeIfAbsent(timeline.partOf(history.key), _ -> new ArrayList<>())
                    .add(history));
    Map<BitSet, States> states = new HashMap<>();
    parts.forEach(
        (part, histories) -> {
          BitSet possible = new BitSet();
          possible.set(invoked, timeline.now() + 1);
          for (KeyHistory history : histories) {
            possible.and(statesWith(history, seen.get(history.key), invoked, invokedNanos));
            simulator.check(
                !possible.isEmpty(),
                () ->
                    reader
                        + " has "
                        + history.key.utf8()
                        + "="
                        + Descriptions.of(seen.get(history.key))
                        + ", which fits no state since "
                        + invoked
                        + " together with the keys before it");
          }
          states.put(part, new States(possible.nextSetBit(0), possible.length() - 1));
        });
    return states;
  }

  /** Returns the states in which a list may show this of a key. */
  private BitSet statesWith(
      KeyHistory history, @Nullable VersionedValue seen, int invoked, long invokedNanos) {
    BitSet states = new BitSet();
    List<Version> versions = history.listableSince(invoked, invokedNanos);
    for (int i = 0; i < versions.size(); i++) {
      if (versions.get(i).matches(seen)) {
        int last =
            i + 1 < versions.size()
                ? Math.min(versions.get(i + 1).pendingUntil, timeline.now())
                : timeline.now();
        states.set(Math.max(invoked, versions.get(i).step), last + 1);
      }
    }
    return states;
  }
}
