package io.raftkv.domain.mvcc;

import io.raftkv.domain.key.Key;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Puts the undo log of a snapshot behind the keys that were loaded from it. Not thread-safe.
 *
 * <p>The history ends before the first revision that exceeds the {@link Retention}, is incomplete,
 * or contradicts the later ones. The keys are sound all the same, so none of these is an error.
 */
public final class HistoryLoader {
  private final KeySpace keySpace;
  private final Supplier<Retention> limits;
  private final ValueStore values;

  /** The loaded revisions, the newest first. */
  private final List<Changes> loaded = new ArrayList<>();

  /** The oldest loaded version of each key, unless that is its newest one. */
  private final Map<Key, VersionedValue> oldest = new HashMap<>();

  private final List<HistoryEntry.Change> pending = new ArrayList<>();
  private HistoryEntry.@Nullable Revision begun;
  private long bytes;
  private long pendingBytes;
  private boolean hasEnded;

  public HistoryLoader(KeySpace keySpace, Supplier<Retention> limits, ValueStore values) {
    this.keySpace = keySpace;
    this.limits = limits;
    this.values = values;
  }

  /** Adds the next entry. All keys must have been loaded. */
  public void add(HistoryEntry entry) {
    if (!hasEnded) {
      hasEnded =
          switch (entry) {
            case HistoryEntry.Revision revision -> !begin(revision);
            case HistoryEntry.Change change -> !take(change);
          };
    }
  }

  private boolean begin(HistoryEntry.Revision revision) {
    boolean follows =
        begun == null
            && (loaded.isEmpty() || revision.revision() == loaded.getLast().revision() - 1);
    begun = revision;
    Retention retention = limits.get();
    return follows && loaded.size() < retention.revisions() && bytes < retention.bytes();
  }

  private boolean take(HistoryEntry.Change change) {
    HistoryEntry.Revision revision = begun;
    if (revision == null || !fits(change, revision.revision())) {
      return false;
    }
    HistoryEntry.Change kept = withKeptValue(change);
    pending.add(kept);
    pendingBytes +=
        KeyChange.approximateBytes(kept.key(), kept.keepsValue() ? null : kept.before());
    if (pendingBytes > limits.get().bytes()) {
      return false; // one deletion can be of any size
    }
    if (pending.size() == revision.changes()) {
      link(revision);
    }
    return true;
  }

  private @Nullable VersionedValue oldest(Key key) {
    VersionedValue known = oldest.get(key);
    return known == null ? keySpace.newest(key) : known;
  }

  /** Returns whether the change has led to the oldest known version of its key. */
  private boolean fits(HistoryEntry.Change change, long revision) {
    VersionedValue later = oldest(change.key());
    VersionedValue before = change.before();
    if (before != null && before.modRevision() >= revision) {
      return false;
    }
    return change.removes()
        ? !change.keepsValue() && (later == null || later.modRevision() > revision)
        : later != null && !later.isTombstone() && later.modRevision() == revision;
  }

  private HistoryEntry.Change withKeptValue(HistoryEntry.Change change) {
    VersionedValue before = change.before();
    if (before == null) {
      return change;
    }
    if (change.keepsValue()) {
      before = before.with(Objects.requireNonNull(oldest(change.key())).value());
    } else if (!(before instanceof VersionedValue.Stored)) {
      values.awaitRoom();
      before = before.with(values.keep(before.value()));
      values.writeKept();
    }
    return new HistoryEntry.Change(
        change.kind(), change.key(), change.conditional(), before, change.keepsValue());
  }

  /** Links the versions of a revision whose changes are complete. */
  private void link(HistoryEntry.Revision revision) {
    List<KeyChange> changes = new ArrayList<>(pending.size());
    for (HistoryEntry.Change change : pending) {
      Key key = change.key();
      VersionedValue now =
          change.removes()
              ? addOlder(key, VersionedValue.tombstone(revision.revision(), null))
              : Objects.requireNonNull(oldest(key));
      VersionedValue before = change.before();
      if (before != null) {
        var _ = addOlder(key, before);
      }
      changes.add(new KeyChange(change.kind(), key, now, change.conditional(), before));
    }
    loaded.add(
        new Changes(
            revision.revision(),
            revision.index(),
            revision.term(),
            revision.atMillis(),
            changes,
            revision.author(),
            null));
    bytes += loaded.getLast().approximateBytes();
    pending.clear();
    pendingBytes = 0;
    begun = null;
  }

  private VersionedValue addOlder(Key key, VersionedValue version) {
    VersionedValue later = oldest(key);
    if (later == null) {
      keySpace.put(key, version);
    } else {
      later.extendHistory(version);
      oldest.put(key, version);
    }
    return version;
  }

  /** Ends the loading, and returns the changes that have led to this revision, the oldest first. */
  public List<Changes> finish(long revision) {
    for (Changes changes : loaded.reversed()) {
      changes.changes().forEach(change -> keySpace.countLoaded(change.key(), change.now()));
    }
    boolean leadsThere = !loaded.isEmpty() && loaded.getFirst().revision() == revision;
    keySpace.beginHistoryAt(leadsThere ? loaded.getLast().revision() - 1 : revision);
    return leadsThere ? loaded.reversed() : List.of();
  }
}
