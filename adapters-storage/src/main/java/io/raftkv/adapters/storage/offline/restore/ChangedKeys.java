package io.raftkv.adapters.storage.offline.restore;

import io.raftkv.domain.changelog.KeyWrite;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.key.Value;
import io.raftkv.domain.mvcc.KeyEntry;
import io.raftkv.domain.mvcc.VersionedValue;
import io.raftkv.domain.shard.TransferredKey;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * The last change of each key, in bounded memory. Older changes lie in sorted files, which are
 * merged as in a merge sort. Disk errors are thrown as {@link UncheckedIOException}. For one
 * thread.
 */
final class ChangedKeys {
  private static final int ENTRY_BYTES = 200;

  /** The mark of a removed key. No key that exists has the version 0. */
  private static final VersionedValue REMOVED =
      VersionedValue.copy(Value.wrap(new byte[0]), 0, 0, 0, 0, 0);

  private final WorkFolder work;
  private final long bytesMax;
  private final Map<Key, VersionedValue> newest = new TreeMap<>();
  private final List<SpooledKeys> runs = new ArrayList<>(); // oldest first
  private long bytes;
  private long spills;

  ChangedKeys(WorkFolder work, long bytesMax) {
    this.work = work;
    this.bytesMax = bytesMax;
  }

  void add(KeyWrite write) {
    TransferredKey.Content content = write.content();
    VersionedValue next =
        content == null
            ? REMOVED
            : VersionedValue.copy(
                content.value(),
                content.version(),
                content.createRevision(),
                content.modRevision(),
                content.deadlineMillis(),
                content.lease());
    VersionedValue before = newest.put(write.key(), next);
    bytes += next.value().size();
    bytes += before == null ? ENTRY_BYTES + write.key().size() : -before.value().size();
    if (bytes >= bytesMax) {
      spill();
    }
  }

  /**
   * Returns the keys of the files with all changes, once. Removes the files, which must be in the
   * order of their keys.
   */
  SpooledKeys applyTo(List<SpooledKeys> base) {
    spill();
    while (runs.size() > 1) {
      mergeLastTwo();
    }
    return merge(base, runs.removeLast(), false);
  }

  private void spill() {
    try (SpooledKeys run = new SpooledKeys(work, KeyRange.ALL, 0)) {
      newest.forEach(run::add);
      runs.add(run);
    }
    newest.clear();
    bytes = 0;
    // Only runs from equally many spills are merged, so each key is copied a logarithmic number of
    // times.
    for (int merges = Long.numberOfTrailingZeros(++spills); merges > 0; merges--) {
      mergeLastTwo();
    }
  }

  private void mergeLastTwo() {
    SpooledKeys newer = runs.removeLast();
    runs.add(merge(List.of(runs.removeLast()), newer, true));
  }

  private SpooledKeys merge(List<SpooledKeys> older, SpooledKeys newer, boolean keepsRemoved) {
    SpooledKeys merged = new SpooledKeys(work, KeyRange.ALL, 0);
    Consumer<KeyEntry> out =
        entry -> {
          if (keepsRemoved || entry.versioned().version() > 0) {
            merged.add(entry.key(), entry.versioned());
          }
        };
    try (merged;
        SpooledKeys.Cursor changes = newer.open()) {
      KeyEntry change = changes.next();
      for (SpooledKeys file : older) {
        try (SpooledKeys.Cursor keys = file.open()) {
          for (KeyEntry old = keys.next(); old != null; old = keys.next()) {
            for (;
                change != null && change.key().compareTo(old.key()) < 0;
                change = changes.next()) {
              out.accept(change);
            }
            if (change == null || !change.key().equals(old.key())) {
              out.accept(old);
            }
          }
        }
        file.remove();
      }
      for (; change != null; change = changes.next()) {
        out.accept(change);
      }
      newer.remove();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return merged;
  }
}
