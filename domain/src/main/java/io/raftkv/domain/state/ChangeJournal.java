package io.raftkv.domain.state;

import io.raftkv.domain.changelog.ChangeEvent;
import io.raftkv.domain.command.LogEntry;
import io.raftkv.domain.hash.AppliedState;
import io.raftkv.domain.history.ChangeHistory;
import io.raftkv.domain.history.EarlyEnd;
import io.raftkv.domain.mvcc.Changes;
import io.raftkv.domain.shard.TxnIntent;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;

/**
 * Collects the effects of each command other than changes of keys, for the history. Apply thread
 * only.
 */
final class ChangeJournal {
  private final ChangeHistory history;
  private final Map<UUID, Long> prepared = new HashMap<>();
  private final List<ChangeEvent> events = new ArrayList<>(); // of the current command
  private final RecentHashes hashes = new RecentHashes();
  private final boolean beganEmpty;
  private long droppedBefore; // by the current entry

  ChangeJournal(ChangeHistory history) {
    this.history = history;
    this.beganEmpty = history.first().revision() == 0;
  }

  /** Notes an effect of the current command. */
  void add(ChangeEvent event) {
    events.add(event);
  }

  void prepared(UUID transaction) {
    prepared.put(transaction, history.end().revision());
  }

  /** Forgets an intent, and returns the revision for {@link ChangeEvent.Resolved}. */
  long endIntent(UUID transaction) {
    return Objects.requireNonNullElse(prepared.remove(transaction), 0L);
  }

  /** Returns the revision at which the oldest of these intents began, as far as that is known. */
  long leastPrepared(List<TxnIntent> open) {
    return open.stream()
        .map(intent -> prepared.getOrDefault(intent.id(), Long.MAX_VALUE))
        .reduce(Long.MAX_VALUE, Math::min);
  }

  void endCommand(Changes changes) {
    history.add(changes, List.copyOf(events));
    events.clear();
  }

  /** Drops the history before a compacted revision, and lets standbys do the same. */
  void dropBefore(long revision) {
    history.dropBefore(revision, EarlyEnd.REQUEST);
    droppedBefore = Math.max(droppedBefore, revision);
  }

  /**
   * Records a drop. It comes last, so the entry's other records have the same places on replicas of
   * earlier versions.
   */
  void endEntry(LogEntry entry, long atMillis) {
    if (droppedBefore > 0) {
      add(new ChangeEvent.Compacted(-droppedBefore));
      droppedBefore = 0;
      endCommand(
          new Changes(history.end().revision(), entry.index(), entry.term(), atMillis, List.of()));
    }
  }

  /** Notes the state after an entry or a snapshot, before any reader can see that state. */
  void reached(AppliedState view) {
    hashes.add(view, history.limitBytes());
  }

  /** Works as {@link ChangeHistory#restart}. */
  void restart(long revision, long millis, long index) {
    events.clear();
    history.restart(revision, millis, index);
  }

  RecentHashes hashes() {
    return hashes;
  }

  /** Returns whether this replica has seen the group since before its first revision. */
  boolean beganEmpty() {
    return beganEmpty;
  }
}
