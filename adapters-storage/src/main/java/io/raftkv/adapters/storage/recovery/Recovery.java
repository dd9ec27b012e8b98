package io.raftkv.adapters.storage.recovery;

import io.raftkv.adapters.storage.disk.Folder;
import io.raftkv.adapters.storage.segment.DurableMark;
import io.raftkv.adapters.storage.segment.SegmentFile;
import io.raftkv.adapters.storage.segment.SegmentReader;
import io.raftkv.adapters.storage.snapshot.SnapshotFolder;
import io.raftkv.adapters.storage.snapshot.SnapshotHeader;
import io.raftkv.application.port.UnreadableBytesException;
import io.raftkv.application.port.log.SnapshotStore.Skipped;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Restores the state from disk: loads the newest valid snapshot, then applies the log after it.
 * Changes nothing on disk. A table in docs/storage.md lists every decision.
 */
public final class Recovery {
  private static final String ADVICE = "; nothing was changed: restore a backup into a new folder";

  private final Folder log;
  private final SnapshotFolder snapshots;
  private final RecoveryTarget target;
  private final List<Skipped> skipped = new ArrayList<>();
  private long replayed;
  private long replayedBytes;

  /** Creates a recovery from these folders. A recovery runs once. */
  public Recovery(Folder log, SnapshotFolder snapshots, RecoveryTarget target) {
    this.log = log;
    this.snapshots = snapshots;
    this.target = target;
  }

  public sealed interface Result {
    /**
     * The log cannot be used.
     *
     * @param what the reason
     * @param skipped the damaged snapshots that were passed over
     */
    record Refused(String what, List<Skipped> skipped) implements Result {
      /** Returns the whole reason and the advice to the operator, in one line. */
      public String reason() {
        return skipped.stream()
            .map(one -> "; " + one.reason())
            .collect(Collectors.joining("", what, ADVICE));
      }
    }

    /**
     * The state is up to date.
     *
     * @param replayed the number of entries that were applied after the snapshot
     * @param replayedBytes the size of those entries in the log
     * @param end the segment that takes the next entries; null if a new segment is needed
     * @param unproven the part of the log to write again before any new entry; null without
     *     segments
     * @param skipped the damaged snapshots that were passed over
     */
    record Recovered(
        long lastIndex,
        long snapshotIndex,
        long replayed,
        long replayedBytes,
        @Nullable OpenEnd end,
        @Nullable Unproven unproven,
        List<Skipped> skipped)
        implements Result {}
  }

  /**
   * A segment that takes more entries.
   *
   * @param offset the offset of the next record
   * @param dirtyBytes the number of bytes that an unfinished write left after the offset
   */
  public record OpenEnd(SegmentFile segment, int offset, CRC32C chain, int dirtyBytes) {}

  /**
   * The part of the last segment that nothing proves to be synced: entries, and perhaps the footer.
   * This part may exist only in the system's cache.
   */
  public record Unproven(SegmentFile segment, int from, int to) {}

  /**
   * Reads the snapshot and the log, and decides whether the state is complete.
   *
   * @throws UnreadableBytesException if a key is missing, or a later version wrote one of the files
   *     or entries; the older ones alone would make a state that never existed
   * @throws IOException if a file cannot be read
   */
  public Result run() throws IOException, UnreadableBytesException {
    SnapshotHeader loaded = target.loadNewest(snapshots, skipped);
    long base = loaded == null ? 0 : loaded.view().appliedIndex();
    long marked = DurableMark.read(log);
    List<SegmentFile> segments = SegmentFile.list(log);
    for (SegmentFile segment : segments) {
      if (segment.firstIndex() < 1) {
        return refused(log.describe(segment.name()) + " is not the name of a segment");
      }
    }
    int first = firstNeeded(segments, base);
    if (first < 0) {
      return refused(missing(log, base + 1, segments.getFirst().firstIndex() - 1));
    }
    Result result = replay(segments.subList(first, segments.size()), base, marked);
    if (result instanceof Result.Recovered found
        && (found.end() == null || found.end().dirtyBytes() > 0)
        && DurableMark.firstBadSlot(log, found.end() != null) >= 0) {
      return refused(
          "%s is damaged, and the log may have lost acknowledged entries after entry %s (removing that file gives them up)"
              .formatted(log.describe(DurableMark.NAME), found.lastIndex()));
    }
    return result;
  }

  /**
   * Returns the position of the segment that holds the entry after {@code base}, or -1 if it is
   * missing.
   */
  public static int firstNeeded(List<SegmentFile> segments, long base) {
    int position = segments.isEmpty() ? 0 : -1;
    for (int i = 0; i < segments.size() && segments.get(i).firstIndex() <= base + 1; i++) {
      position = i;
    }
    return position;
  }

  private Result replay(List<SegmentFile> segments, long base, long marked)
      throws IOException, UnreadableBytesException {
    long next = base + 1;
    OpenEnd open = null;
    Unproven unproven = null;
    for (int i = 0; i < segments.size(); i++) {
      SegmentFile segment = segments.get(i);
      if (i > 0 && segment.firstIndex() != next) {
        return refused(misfit(segment, next));
      }
      boolean last = i == segments.size() - 1;
      long before = replayed;
      // Entries in the snapshot need not be in the log.
      long proven = marked > base ? marked : 0;
      SegmentReader.End end =
          new SegmentReader(log, segment, last, proven)
              .read(
                  (entry, offset, _) -> {
                    if (entry.index() > base) {
                      if (replayed == before) {
                        replayedBytes -= offset; // the end of the segment is added below
                      }
                      target.apply(entry);
                      replayed++;
                    }
                  });
      target.segmentRead(segment, end);
      switch (end) {
        case SegmentReader.End.Corrupt corrupt -> {
          return refused(corrupt.reason());
        }
        case SegmentReader.End.Sealed(int offset, long nextIndex, int from) -> {
          next = nextIndex;
          unproven = new Unproven(segment, from, offset);
        }
        case SegmentReader.End.Clean(int offset, long nextIndex, CRC32C chain, int from) -> {
          next = nextIndex;
          open = new OpenEnd(segment, offset, chain, 0);
          unproven = new Unproven(segment, from, offset);
        }
        case SegmentReader.End.Torn(
                int offset,
                int dirtyEnd,
                long nextIndex,
                CRC32C chain,
                int from) -> {
          next = nextIndex;
          open = new OpenEnd(segment, offset, chain, dirtyEnd - offset);
          unproven = new Unproven(segment, from, offset);
        }
      }
      if (unproven != null && replayed > before) {
        replayedBytes += unproven.to();
      }
    }
    // If the unsynced end of the log is lost, but the snapshot holds it, continue after that.
    return next - 1 < base
        ? checkEnd(base, base, marked, null, unproven)
        : checkEnd(next - 1, base, marked, open, unproven);
  }

  private Result checkEnd(
      long lastIndex, long base, long marked, @Nullable OpenEnd open, @Nullable Unproven unproven) {
    if (lastIndex < marked) {
      return refused(missing(log, lastIndex + 1, marked));
    }
    if (lastIndex == 0 && !skipped.isEmpty()) {
      return refused("there is no other snapshot, and no log");
    }
    for (Skipped stored : skipped) {
      if (lastIndex < stored.index()) { // the log once reached the snapshot's index
        return refused(missing(log, lastIndex + 1, stored.index()));
      }
    }
    return new Result.Recovered(lastIndex, base, replayed, replayedBytes, open, unproven, skipped);
  }

  private String misfit(SegmentFile segment, long next) {
    return segment.firstIndex() > next
        ? missing(log, next, segment.firstIndex() - 1)
        : log.describe(segment.name())
            + " begins with entry "
            + segment.firstIndex()
            + ", and the segment before it ends behind that";
  }

  /** Returns the message that these entries are missing in the log. */
  public static String missing(Folder log, long from, long to) {
    return "entries " + from + " to " + to + " are missing in " + log.describe("");
  }

  private Result refused(String what) {
    return new Result.Refused(what, skipped);
  }

  /**
   * Returns the last entry that the log must have: the durable mark, or 0 if a snapshot reaches it.
   */
  public static long provenInLog(Folder log, SnapshotFolder snapshots)
      throws IOException, UnreadableBytesException {
    List<SnapshotFolder.Stored> stored = snapshots.newestFirst();
    long marked = DurableMark.read(log);
    return !stored.isEmpty() && stored.getFirst().index() >= marked ? 0 : marked;
  }
}
