package io.raftkv.adapters.storage.wal;

import io.raftkv.adapters.storage.disk.DiskFile;
import io.raftkv.adapters.storage.disk.Folder;
import io.raftkv.adapters.storage.disk.NoSpaceException;
import io.raftkv.adapters.storage.segment.Segment;
import io.raftkv.application.batching.Adaptation;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;
import org.jspecify.annotations.Nullable;

/**
 * Prepares the next segment in advance, because filling a file with zeros takes longer than a
 * writer should wait. For the log's thread; the executor does the work.
 */
final class SegmentAllocator {
  private static final Logger LOG = LogManager.getLogger(SegmentAllocator.class);
  private static final String SPARE = "spare.tmp";
  private static final String LARGE = "large.tmp";

  /**
   * The mean size of a write from which on the next segment is sparse. Zeros spare each sync an
   * update of the file system's blocks, but double the bytes that the log writes.
   */
  private static final int SPARSE_WRITE_BYTES = 4 << 10;

  /** A sparse segment reserves no space, so the disk must have this much more. */
  private static final long SPARSE_ROOM_BYTES = 4L << 30;

  private final Folder folder;
  private final long segmentBytes;
  private final Executor executor;
  private @Nullable CompletableFuture<String> spare;
  private boolean diskWasFull;
  private long writes; // since the last spare file was begun
  private long writtenBytes;

  /** Whether the log has asked for a file that it has not got yet. */
  private volatile boolean isAwaited;

  SegmentAllocator(Folder folder, long segmentBytes, Executor executor) {
    this.folder = folder;
    this.segmentBytes = segmentBytes;
    this.executor = executor;
  }

  /** Removes the unfinished files of an earlier process. The spare file is always made anew. */
  void removeLeftovers() throws IOException {
    folder.delete(LARGE);
    folder.delete(LogCompaction.BEING_REMOVED);
  }

  /** Counts the writes of keys in an entry, and its bytes. */
  void count(long moreWrites, long bytes) {
    writes += Math.max(1, moreWrites);
    writtenBytes += bytes;
  }

  /** Starts to make a spare file, unless a spare file exists or is being made. */
  void prepare() {
    if (spare == null) {
      boolean checkSpace = diskWasFull;
      boolean hasLargeWrites = writtenBytes > writes * SPARSE_WRITE_BYTES;
      writes = 0;
      writtenBytes = 0;
      spare = CompletableFuture.supplyAsync(() -> makeSpare(checkSpace, hasLargeWrites), executor);
    }
  }

  private String makeSpare(boolean checkSpace, boolean hasLargeWrites) {
    try {
      if (hasLargeWrites && folder.usableBytes() > 2 * segmentBytes + SPARSE_ROOM_BYTES) {
        Adaptation.SPARSE_SEGMENT.note();
        Segment.preallocate(folder, SPARE, segmentBytes, true, () -> isAwaited);
      } else {
        make(SPARE, segmentBytes, checkSpace);
      }
      return SPARE;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /**
   * Creates a file of zeros.
   *
   * @param checkSpace whether the disk was full a moment ago. If so, nothing is written when the
   *     system reports too little space. Otherwise every retry would fill the last space with
   *     zeros. A system that reports no free space at all is not trusted, and the file is tried
   */
  private void make(String name, long bytes, boolean checkSpace) throws IOException {
    if (checkSpace) {
      long usable = folder.usableBytes();
      if (usable > 0 && usable < bytes) {
        throw new NoSpaceException("No space left on device for a segment");
      }
    }
    Segment.preallocate(folder, name, bytes, false, () -> isAwaited);
  }

  /** An open, preallocated file of zeros. */
  record ZeroFile(String name, DiskFile file) {
    /** Closes a file that did not become a segment. Its content does not matter. */
    void close() {
      try {
        file.close();
      } catch (IOException e) {
        LOG.debug("{} could not be closed", name, e);
      }
    }
  }

  /**
   * Returns a preallocated file for a record of this size. Waits for a spare file in the making,
   * unless the disk is known to be full. Makes the spare file once more if the last attempt failed.
   *
   * @throws NoSpaceException if the disk is full; the caller can try again later
   * @throws IOException if the file cannot be made for another reason; the caller can try again
   *     later
   */
  ZeroFile take(long recordBytes) throws IOException {
    long needed = Segment.sizeFor(recordBytes);
    isAwaited = true;
    try {
      String name = needed > segmentBytes ? makeLarge(needed) : takeSpare();
      ZeroFile zeros = new ZeroFile(name, folder.open(name));
      diskWasFull = false;
      isAwaited = false;
      return zeros;
    } catch (NoSpaceException e) {
      diskWasFull = true;
      throw e;
    }
  }

  private String makeLarge(long bytes) throws IOException {
    make(LARGE, bytes, diskWasFull);
    return LARGE;
  }

  private String takeSpare() throws IOException {
    prepare();
    if (spare != null && spare.isCompletedExceptionally() && !diskWasFull) {
      spare = null; // the cause of the failure may be gone by now
      prepare();
    }
    CompletableFuture<String> wanted = spare;
    if (wanted == null || (diskWasFull && !wanted.isDone())) {
      throw new NoSpaceException("no room for a new segment yet");
    }
    spare = null;
    try {
      return wanted.join();
    } catch (CompletionException e) {
      if (e.getCause() instanceof UncheckedIOException unchecked) {
        throw unchecked.getCause();
      }
      throw e;
    }
  }

  /** Returns whether a spare file is ready. */
  boolean isReady() {
    return spare != null && spare.isDone() && !spare.isCompletedExceptionally();
  }

  /** Tries again to make a spare file, without waiting for it. */
  void retry() {
    if (spare != null && spare.isCompletedExceptionally()) {
      spare = null;
    }
    prepare();
  }
}
