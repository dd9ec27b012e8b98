package io.raftkv.simulation.model;

import io.raftkv.application.api.kv.ChangesReply;
import io.raftkv.application.api.kv.HistoryReply;
import io.raftkv.application.api.kv.RevisionReply;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.mvcc.Changes;
import io.raftkv.domain.mvcc.KeyEntry;
import io.raftkv.domain.mvcc.VersionedValue;
import io.raftkv.simulation.engine.RareEvent;
import io.raftkv.simulation.engine.Simulator;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntPredicate;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** The rules for reads at a time, and for the histories of keys. */
public final class PastRules {
  private final Simulator simulator;
  private final Timeline timeline;
  private final RightsRules rights;
  private final long clockErrorMillis;
  private final List<Read> reads = new ArrayList<>();

  /** A read, which fits the states after some changes of its key; -1 is the time before all. */
  private record Read(Key key, long millis, IntPredicate fits, Supplier<String> seen) {}

  PastRules(Simulator simulator, Timeline timeline, RightsRules rights, long clockErrorMillis) {
    this.simulator = simulator;
    this.timeline = timeline;
    this.rights = rights;
    this.clockErrorMillis = clockErrorMillis;
  }

  /** Notes what a linearizable read at a time has found; null for an absent key. */
  public void read(SimulatedUser user, Key key, long millis, @Nullable VersionedValue seen) {
    // The value's file may be gone by the end of the run.
    VersionedValue copy =
        seen == null
            ? null
            : VersionedValue.copy(
                seen.value().inMemory(),
                seen.version(),
                seen.createRevision(),
                seen.modRevision(),
                seen.deadlineMillis(),
                seen.lease());
    KeyHistory history = timeline.of(user.toStore(key));
    simulator.countIf(
        IntStream.range(0, history.changes.size())
            .anyMatch(
                i ->
                    millisOf(history, i) > millis
                        && history.changes.get(i).group() != history.changes.getLast().group()),
        RareEvent.READ_ACROSS_MOVE);
    reads.add(
        new Read(history.key, millis, i -> history.isLeftBy(i, copy), () -> Descriptions.of(copy)));
  }

  /** Notes that a diff has found a key's past state equal to one of its present ones. */
  void unchanged(SimulatedUser user, Key key, long millis, List<Version> present) {
    KeyHistory history = timeline.of(user.toStore(key));
    IntPredicate fits =
        i ->
            present.stream()
                .anyMatch(now -> now.hasContentOf(i < 0 ? null : history.changes.get(i).now()));
    reads.add(new Read(history.key, millis, fits, () -> "no difference to " + present));
  }

  /** Checks the reads at the end of the run, since no later write may get a time that was read. */
  void finish() {
    for (Read read : reads) {
      KeyHistory history = timeline.of(read.key());
      // Each group has its own time, which may differ from that of the key's previous group.
      long slack = timeline.partOf(read.key()).isEmpty() ? 0 : 2 * clockErrorMillis;
      simulator.check(
          IntStream.range(-1, history.changes.size())
              .anyMatch(
                  i ->
                      millisOf(history, i) <= read.millis() + slack
                          && millisOf(history, i + 1) > read.millis() - slack
                          && read.fits().test(i)),
          () ->
              "a read at a time shows another state: "
                  + read.seen().get()
                  + " for "
                  + read.key().utf8()
                  + " at "
                  + read.millis());
    }
  }

  private static long millisOf(KeyHistory history, int change) {
    if (change == history.changes.size()) {
      return Long.MAX_VALUE;
    }
    Changes changes =
        change < 0 ? null : history.revisions.get(history.changes.get(change).revision());
    return changes == null ? 0 : changes.atMillis();
  }

  /** Checks that a whole history has just the key's changes, and shows nothing forbidden. */
  public void history(
      SimulatedUser user, Key key, long sentNanos, long compacted, HistoryReply.Events found) {
    simulator.check(
        !rights.lacks(user, false, sentNanos, simulator.nanos()),
        () -> user + " has read a history without the right");
    KeyHistory history = timeline.of(user.toStore(key));
    List<Long> expected =
        history.changes.reversed().stream()
            .filter(
                change -> change.revision() <= found.storeRevision() || change.nanos() < sentNanos)
            .map(KeyHistory.Change::revision)
            .filter(revision -> revision > found.oldestRevision())
            .toList();
    List<Long> shown =
        found.events().stream()
            .map(HistoryReply.Event::revision)
            .filter(revision -> revision > found.oldestRevision())
            .toList();
    simulator.check(
        expected.equals(shown),
        () -> "the history of " + key.utf8() + " is " + shown + ", not " + expected);
    simulator.countIf(
        history.changes.stream()
                .filter(change -> shown.contains(change.revision()))
                .map(KeyHistory.Change::group)
                .distinct()
                .count()
            > 1,
        RareEvent.HISTORY_ACROSS_MOVE);
    simulator.countIf(found.oldestRevision() < compacted, RareEvent.READ_BEHIND_COMPACTION);
    simulator.check(
        user == SimulatedUser.ADMIN || found.oldestRevision() >= compacted,
        () -> user + " reads behind the compaction at " + compacted + ": " + found);
    for (HistoryReply.Event event : found.events()) {
      Changes changes = history.revisions.get(event.revision());
      simulator.check(
          event.atMillis() == 0 || (changes != null && changes.atMillis() == event.atMillis()),
          () -> "a wrong time in " + event);
      simulator.check(
          !user.isTenant() || event.author() == null || user.userName().equals(event.author()),
          () -> user + " learns a foreign name from " + event);
    }
  }

  /** Checks that a page of a key's recent changes has true rows, and no gap in any group. */
  public void changes(SimulatedUser user, Key key, long sentNanos, ChangesReply.Rows found) {
    KeyHistory history = timeline.of(user.toStore(key));
    List<Long> shown = found.rows().stream().map(row -> row.position().revision()).toList();
    for (ChangesReply.Row row : found.rows()) {
      ChangesReply.Position at = row.position();
      Changes changes = history.revisions.get(at.revision());
      simulator.check(
          changes != null
              && changes.atMillis() == at.millis()
              && row.key().equals(key)
              && (!user.isTenant() || row.author() == null || user.userName().equals(row.author())),
          () -> user + " gets a wrong row for " + key.utf8() + ": " + row);
      simulator.check(
          history.changes.stream()
              .filter(change -> change.group() == at.group() && change.nanos() < sentNanos)
              .allMatch(
                  change -> change.revision() < at.revision() || shown.contains(change.revision())),
          () -> "the recent changes of " + key.utf8() + " have a gap: " + shown);
    }
  }

  /** Checks that a revision shows the key as it was before and after it. */
  public void revision(SimulatedUser user, Key key, long revision, RevisionReply.Part found) {
    KeyHistory history = timeline.of(user.toStore(key));
    int change = history.changeAt(revision);
    simulator.check(
        shows(found.before(), key, history, change - 1)
            && shows(found.after(), key, history, change),
        () -> user + " gets wrong versions of " + key.utf8() + " at revision " + revision);
  }

  /** If a lease ends while its key moves, the key arrives with the revision of that end. */
  private static long writeOf(VersionedValue shown, @Nullable VersionedValue expected) {
    return expected != null
            && expected.lease() != 0
            && shown.deadlineMillis() == VersionedValue.LEASE_ENDED_MILLIS
            && shown.createRevision() == expected.createRevision()
            && shown.version() == expected.version()
        ? expected.modRevision()
        : shown.modRevision();
  }

  private static boolean shows(List<KeyEntry> entries, Key key, KeyHistory history, int change) {
    VersionedValue expected = change < 0 ? null : history.changes.get(change).now();
    return entries.stream()
        .map(entry -> List.of(entry.key(), writeOf(entry.versioned(), expected)))
        .toList()
        .equals(
            expected == null || expected.isTombstone()
                ? List.of()
                : List.of(List.of(key, expected.modRevision())));
  }
}
