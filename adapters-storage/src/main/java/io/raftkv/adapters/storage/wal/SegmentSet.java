package io.raftkv.adapters.storage.wal;

import io.raftkv.adapters.storage.disk.Folder;
import io.raftkv.adapters.storage.segment.SegmentFile;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The segments of a log. The log's thread adds segments while the snapshot thread removes some, so
 * neither thread can rely on a listing of the folder. Thread-safe.
 */
final class SegmentSet {
  private final TreeMap<Long, Sized> byFirstIndex = new TreeMap<>(); // guarded by this
  private final WalObserver observer;
  private long bytes; // guarded by this

  private SegmentSet(WalObserver observer) {
    this.observer = observer;
  }

  private record Sized(SegmentFile file, long bytes) {}

  /** Returns the segments in the folder, to which nobody may add or remove a segment meanwhile. */
  static SegmentSet of(Folder folder, WalObserver observer) throws IOException {
    SegmentSet segments = new SegmentSet(observer);
    for (SegmentFile segment : SegmentFile.list(folder)) {
      segments.added(segment, folder.size(segment.name()));
    }
    observer.segments(segments.byFirstIndex.size(), segments.bytes);
    return segments;
  }

  /** Adds a new segment, which takes this many bytes on disk. */
  synchronized void added(SegmentFile segment, long size) {
    byFirstIndex.put(segment.firstIndex(), new Sized(segment, size));
    bytes += size;
    observer.segments(byFirstIndex.size(), bytes);
  }

  /** Removes a segment that was deleted from the folder. */
  synchronized void removed(SegmentFile segment) {
    Sized gone = byFirstIndex.remove(segment.firstIndex());
    if (gone != null) {
      bytes -= gone.bytes();
      observer.segments(byFirstIndex.size(), bytes);
    }
  }

  /**
   * A segment and the range of its entries.
   *
   * @param nextIndex the index after the segment's last entry
   */
  record Extent(SegmentFile file, long nextIndex) {
    long entries() {
      return nextIndex - file.firstIndex();
    }
  }

  /**
   * Returns the segments without an entry above the index, oldest first. The last segment, which
   * the log writes to, is never among them.
   */
  synchronized List<Extent> upTo(long index) {
    List<Extent> extents = new ArrayList<>();
    for (Sized segment : byFirstIndex.values()) {
      Long next = byFirstIndex.higherKey(segment.file().firstIndex());
      if (next == null || next > index + 1) {
        break;
      }
      extents.add(new Extent(segment.file(), next));
    }
    return extents;
  }

  /** Returns the segment with the last entries; null if there is none. */
  synchronized @Nullable SegmentFile newest() {
    return byFirstIndex.isEmpty() ? null : byFirstIndex.lastEntry().getValue().file();
  }
}
