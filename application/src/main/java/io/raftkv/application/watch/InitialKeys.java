package io.raftkv.application.watch;

import io.raftkv.application.api.watch.WatchSignal;
import io.raftkv.domain.history.PastKeys;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.mvcc.KeyEntry;
import io.raftkv.domain.mvcc.KeySpace;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The keys that a new watch has yet to report, as they were at one revision. Immutable.
 *
 * @param last the last key that was reported; null at the start
 */
record InitialKeys(KeySpace keySpace, long revision, @Nullable Key last) {
  private static final int KEYS = 256;
  private static final long BYTES = 256 << 10;

  /** Returns the next part, or null if the key space no longer has the revision. */
  WatchSignal.@Nullable Initial read(List<KeyRange> ranges) {
    WatchSignal.Initial part =
        keySpace.floor() > revision
            ? null
            : scan(
                (range, visitor) -> keySpace.scan(range, revision, false, visitor), ranges, BYTES);
    return keySpace.floor() > revision ? null : part;
  }

  /** Returns the next part, or null if the history lacks the revision. Waits for the disk. */
  WatchSignal.@Nullable Initial read(PastKeys past, List<KeyRange> ranges, long bytesMax) {
    WatchSignal.Initial part =
        scan(
            (range, visitor) -> past.scan(range, revision, false, visitor),
            ranges,
            Math.min(bytesMax, BYTES));
    return past.floor(ranges) > revision ? null : part;
  }

  /** Returns the keys after a part; null after the last one. */
  @Nullable InitialKeys after(WatchSignal.Initial part) {
    return part.last() ? null : new InitialKeys(keySpace, revision, part.entries().getLast().key());
  }

  private WatchSignal.Initial scan(
      BiConsumer<KeyRange, Predicate<KeyEntry>> keys, List<KeyRange> ranges, long bytesMax) {
    Part part = new Part();
    for (KeyRange range : ranges) {
      if (part.full) {
        break;
      }
      KeyRange rest = last == null ? range : range.from(last, false);
      keys.accept(rest, entry -> part.take(entry, bytesMax));
    }
    return new WatchSignal.Initial(revision, part.entries, !part.full);
  }

  /** The keys for one signal, up to a limit. */
  private static final class Part {
    private final List<KeyEntry> entries = new ArrayList<>();
    private long bytes;
    private boolean full;

    boolean take(KeyEntry entry, long bytesMax) {
      bytes += entry.key().size() + entry.versioned().value().size();
      if (entries.size() == KEYS || (!entries.isEmpty() && bytes > bytesMax)) {
        full = true;
        return false;
      }
      entries.add(entry);
      return true;
    }
  }
}
