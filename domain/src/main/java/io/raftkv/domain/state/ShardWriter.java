package io.raftkv.domain.state;

import io.raftkv.domain.access.AccessDirectory;
import io.raftkv.domain.access.DirectoryHead;
import io.raftkv.domain.command.Outcome;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.key.KeyRanges;
import io.raftkv.domain.shard.Arrival;
import io.raftkv.domain.shard.Shard;
import io.raftkv.domain.shard.ShardStep;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Applies the steps by which shards come, go and get their keys. Apply thread only. */
final class ShardWriter {
  private static final Outcome REFUSED = new Outcome.ShardStepRefused();

  private final Territory territory;
  private final KeyWriter keys;
  private final LeaseWriter leases;
  private final long nowMillis;

  ShardWriter(Territory territory, KeyWriter keys, LeaseWriter leases, long nowMillis) {
    this.nowMillis = nowMillis;
    this.territory = territory;
    this.keys = keys;
    this.leases = leases;
  }

  /** Applies a step that does not concern the directory. */
  Outcome apply(ShardStep step) {
    return switch (step) {
      case ShardStep.ForTable change -> apply(change);
      case ShardStep.Release release -> release(release);
      case ShardStep.Adopt adopt -> adopt(adopt);
      case ShardStep.Hold hold -> hold(hold);
      case ShardStep.Discard discard -> discard(discard);
      case ShardStep.CopyLease(Arrival.LeaseCopy lease) -> {
        leases.copy(lease);
        yield done(keys.revision());
      }
      case ShardStep.EndCopies(List<Arrival.LeaseCopy> copies) -> leases.endCopies(copies);
      case ShardStep.AdoptDirectory _ ->
          throw new IllegalArgumentException("a step about the directory");
    };
  }

  private static Outcome done(long number) {
    return new Outcome.ShardStepDone(number, false);
  }

  private Outcome apply(ShardStep.ForTable step) {
    return switch (step) {
      case ShardStep.Add add -> {
        KeyRange range = add.range();
        boolean isFree =
            !range.isEmpty()
                && territory.held().covers(range)
                && territory.shards().stream()
                    .noneMatch(shard -> shard.isLive() && !shard.range().and(range).isEmpty());
        yield isFree ? done(territory.add(add, nowMillis)) : REFUSED;
      }
      case ShardStep.Advance(long id, Shard.Stage stage, boolean nextAttempt) -> {
        Shard shard = territory.shard(id);
        boolean isBackTooEarly = // the first group may have released keys that the shard lacks
            stage == Shard.Stage.RETURNING && shard != null && shard.stage() == Shard.Stage.FILLING;
        if (shard == null || shard.stage().compareTo(stage) > 0 || isBackTooEarly) {
          yield REFUSED;
        }
        Shard now = shard.in(stage, nowMillis);
        Shard next = nextAttempt ? now.withAttempt(territory.nextAttempt()) : now;
        territory.replace(shard, next);
        yield done(next.attempt());
      }
      case ShardStep.Place(long id, Map<String, String> replicas) -> {
        Shard shard = territory.shard(id);
        if (shard == null || shard.attempt() == 0 || replicas.isEmpty()) {
          yield REFUSED;
        }
        territory.replace(shard, shard.on(replicas));
        yield done(id);
      }
      case ShardStep.Remove(long id) -> {
        Shard shard = territory.shard(id);
        if (shard != null && shard.isLive()) {
          yield REFUSED;
        }
        if (shard != null) {
          territory.replace(shard, null);
        }
        yield done(id);
      }
    };
  }

  private Outcome release(ShardStep.Release release) {
    if (release.attempt() < territory.attempt()) {
      return REFUSED;
    }
    KeyRange range = release.range();
    if (territory.held().covers(range)) {
      territory.journal().released(release.move(), range, keys.revision());
      keys.leaveOut(); // so that keys can be discarded at a revision after their last one
    }
    territory.hold(territory.held().without(range), release.attempt());
    return done(keys.revision());
  }

  private Outcome hold(ShardStep.Hold hold) {
    if (!territory.isLatest(hold.attempt())) {
      return REFUSED;
    }
    KeyRange range = hold.range();
    if (!territory.held().covers(range)) {
      // Earlier revisions of the arrived keys are unknown here, so nobody may read them.
      keys.reach(Math.max(hold.revision(), keys.revision() + 1));
      territory.journal().took(hold.move(), range, keys.revision());
      territory.hold(territory.held().or(KeyRanges.of(List.of(range))), hold.attempt());
    }
    return done(keys.revision());
  }

  private Outcome adopt(ShardStep.Adopt adopt) {
    if (!territory.isLatest(adopt.attempt())
        || adopt.arrivals().stream().anyMatch(arrival -> territory.holds(arrival.key()))) {
      return REFUSED;
    }
    adopt.leases().forEach(leases::adopt);
    keys.reach(adopt.revision());
    for (Arrival arrival : adopt.arrivals()) {
      keys.transfer().adopt(arrival, keys.revision());
    }
    return done(keys.revision());
  }

  private Outcome discard(ShardStep.Discard discard) {
    if (!territory.isLatest(discard.attempt())
        || !territory.held().intersect(discard.range()).isEmpty()) {
      return REFUSED;
    }
    List<KeyEntry> found = new ArrayList<>();
    keys.keySpace()
        .scan(
            discard.range(),
            Long.MAX_VALUE,
            false,
            entry -> {
              found.add(entry);
              return found.size() <= discard.keysAtMost();
            });
    boolean hasMore = found.size() > discard.keysAtMost();
    found.stream()
        .limit(discard.keysAtMost())
        .forEach(entry -> keys.transfer().discard(entry.key(), keys.revision()));
    return new Outcome.ShardStepDone(found.size(), hasMore);
  }

  /** Returns the first group's directory, unless this group knows a later state of it. */
  static AccessDirectory newer(
      AccessDirectory known, ShardStep.AdoptDirectory step, StateHash hash) {
    boolean isNewer =
        step.entries().stream()
            .anyMatch(
                entry ->
                    entry instanceof DirectoryHead(long revision) && revision > known.revision());
    if (!isNewer) {
      return known;
    }
    known.entries().forEach(hash::removed);
    AccessDirectory adopted = new AccessDirectory(hash);
    step.entries().forEach(adopted::load);
    return adopted;
  }
}
