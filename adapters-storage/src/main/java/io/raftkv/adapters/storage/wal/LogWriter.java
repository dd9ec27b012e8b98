package io.raftkv.adapters.storage.wal;

import io.raftkv.adapters.storage.codec.BatchEncoder;
import io.raftkv.adapters.storage.disk.Folder;
import io.raftkv.adapters.storage.disk.NoSpaceException;
import io.raftkv.adapters.storage.segment.DurableMark;
import io.raftkv.adapters.storage.segment.RecordFormat;
import io.raftkv.adapters.storage.segment.Segment;
import io.raftkv.adapters.storage.segment.SegmentFile;
import io.raftkv.application.api.Refusal;
import io.raftkv.application.port.log.AppendReply;
import io.raftkv.application.port.log.BatchCipher;
import io.raftkv.application.port.log.ReplicatedState;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.CommandBatch;
import io.raftkv.domain.command.LogEntry;
import io.raftkv.domain.key.UnreadableValueException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntSupplier;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;
import org.jspecify.annotations.Nullable;

/**
 * Writes gathered entries to the write-ahead log together, syncs once, applies them and replies to
 * their callers. Only the log's thread uses this class, except for {@link #unavailableReason()}.
 */
final class LogWriter {
  private static final Logger LOG = LogManager.getLogger(LogWriter.class);
  private static final int BUFFER_BYTES = 256 * 1024;

  private final Folder folder;
  private final WalOptions options;
  private final WalObserver observer;
  private final ReplicatedState state;
  private final SegmentSet segments;
  private final SegmentAllocator allocator;
  private final DurableMark mark;
  private final IntSupplier salts;
  private final List<Entry> buffered = new ArrayList<>();
  private ByteBuffer buffer = ByteBuffer.allocateDirect(BUFFER_BYTES);
  private @Nullable Segment segment;
  private long nextIndex;
  private long syncedIndex;
  private long appliedWrites;
  private long appliedBytes;

  /** The number of bytes that a write to a full disk left behind, and that must still be erased. */
  private long bytesToErase;

  /** Whether the log still needs a new segment, because the last attempt to make one failed. */
  private boolean needsSegment;

  private volatile boolean failed;

  /** The name of the open segment, and the file that had it when it was first looked at. */
  private String segmentName = "";

  private @Nullable Object segmentIdentity;

  /** Why the open segment is no longer the file that a start would read; null if it still is. */
  private volatile @Nullable String loss;

  /** The reason for refusing writes until the disk gives space or files again; null if none. */
  private volatile @Nullable Refusal temporaryRefusal;

  /** Continues a recovered log, whose last entry is durable. */
  LogWriter(
      Folder folder,
      WalOptions options,
      WalObserver observer,
      ReplicatedState state,
      SegmentSet segments,
      SegmentAllocator allocator,
      DurableMark mark,
      IntSupplier salts,
      @Nullable Segment segment,
      long lastIndex) {
    this.folder = folder;
    this.options = options;
    this.observer = observer;
    this.state = state;
    this.segments = segments;
    this.allocator = allocator;
    this.mark = mark;
    this.salts = salts;
    this.segment = segment;
    this.nextIndex = lastIndex + 1;
    this.syncedIndex = lastIndex;
    checkName();
  }

  /** A batch with its encoding, which the submitting thread has made. */
  record Entry(
      CommandBatch batch,
      ByteBuffer payload,
      int payloadCrc,
      CompletableFuture<AppendReply> reply) {
    /** Encodes and encrypts the batch. Its position in the log is not known yet. */
    static Entry of(CommandBatch batch, BatchCipher cipher) {
      ByteBuffer encoded = ByteBuffer.allocate(BatchEncoder.size(batch));
      BatchEncoder.encode(batch, encoded);
      ByteBuffer payload = cipher.encrypt(encoded.flip());
      int crc = RecordFormat.crc(payload, 0, payload.remaining());
      return new Entry(batch, payload, crc, new CompletableFuture<>());
    }
  }

  /** Returns why appends are refused now, or null if they can succeed. Thread-safe. */
  @Nullable Refusal unavailableReason() {
    if (failed) {
      return Refusal.LOG_FAILED;
    }
    return loss == null ? temporaryRefusal : Refusal.LOG_STALLED;
  }

  /** Returns what has happened to the log's files, in words for people; null if they are there. */
  @Nullable String loss() {
    return loss;
  }

  /** Returns the number of writes of keys that were applied since the start. */
  long appliedWrites() {
    return appliedWrites;
  }

  /** Returns the size of the applied batches, in bytes. */
  long appliedBytes() {
    return appliedBytes;
  }

  /** Adds the entry to the next write. */
  void add(Entry entry) {
    if (failed || bytesToErase > 0 || loss != null) {
      refuse(entry);
      return;
    }
    int payload = entry.payload().remaining();
    int record = Math.addExact(payload, RecordFormat.RECORD_HEADER_BYTES);
    if (buffer.remaining() < record) {
      flush();
      if (failed || bytesToErase > 0) {
        refuse(entry);
        return;
      }
      if (buffer.capacity() < record) {
        long twice = Math.min(Integer.MAX_VALUE, 2L * buffer.capacity());
        buffer = ByteBuffer.allocateDirect(Math.max(record, (int) twice));
      }
    }
    Segment current = segment;
    if (current == null || !current.fits((long) buffer.position() + record)) {
      flush();
      current = failed || bytesToErase > 0 ? null : startSegment(record);
      if (current == null) {
        refuse(entry);
        return;
      }
    }
    int at = buffer.position();
    buffer.position(at + RecordFormat.RECORD_HEADER_BYTES);
    buffer.put(entry.payload().duplicate());
    RecordFormat.putRecordHeader(
        buffer,
        at,
        current.salt(),
        payload,
        nextIndex + buffered.size(),
        syncedIndex,
        entry.payloadCrc());
    buffered.add(entry);
  }

  private void refuse(Entry entry) {
    Refusal why = unavailableReason();
    entry.reply().complete(new AppendReply.Refused(why == null ? Refusal.DISK_FULL : why));
  }

  /**
   * Writes and syncs all added entries together, then applies them and replies to their callers.
   */
  void flush() {
    Segment current = segment;
    if (buffered.isEmpty() || current == null) {
      return;
    }
    List<Entry> entries = List.copyOf(buffered);
    buffered.clear();
    buffer.flip();
    try {
      if (write(current, entries)) {
        sync(current, entries.size());
        entries.forEach(this::applyAndReply);
      }
    } catch (IOException e) {
      fail(e);
      replyUnknown(entries, "the log could not be written or synced");
    }
    buffer.clear();
  }

  private static void replyUnknown(List<Entry> entries, String why) {
    entries.forEach(entry -> entry.reply().complete(new AppendReply.Unknown(why)));
  }

  /** Returns whether the entries were written. If the disk is full, replies to their callers. */
  private boolean write(Segment current, List<Entry> entries) throws IOException {
    int bytes = buffer.remaining();
    try {
      current.write(buffer);
      return true;
    } catch (NoSpaceException e) {
      // A write needs space only in a sparse segment, or if the file system copies on write.
      noteDiskFull();
      if (erase(current, bytes)) {
        entries.forEach(this::refuse);
      } else {
        bytesToErase = bytes;
        replyUnknown(
            entries, "the disk was full; a restart may find what was written and apply it");
      }
      return false;
    }
  }

  /** Returns false if the disk is too full even to write the zeros. */
  private static boolean erase(Segment current, long bytes) throws IOException {
    try {
      current.erase(bytes);
      return true;
    } catch (NoSpaceException e) {
      return false;
    }
  }

  private void sync(Segment current, int entries) throws IOException {
    if (options.syncOnWrite()) {
      long before = System.nanoTime();
      current.sync();
      observer.synced(System.nanoTime() - before);
      syncedIndex = nextIndex + entries - 1;
    }
  }

  private void applyAndReply(Entry entry) {
    long index = nextIndex++;
    if (failed) { // the state lacks the entry before this one, or has only a part of it
      replyUnknown(List.of(entry), "an earlier entry could not be applied");
      return;
    }
    int commands = entry.batch().commands().size();
    observer.batchAppended(commands);
    long writes = 0;
    for (Command command : entry.batch().commands()) {
      writes += Command.writes(command);
    }
    allocator.count(writes, entry.payload().remaining());
    appliedWrites += writes;
    appliedBytes += entry.payload().remaining();
    try {
      entry
          .reply()
          .complete(
              new AppendReply.Applied(index, state.apply(new LogEntry(index, entry.batch()))));
    } catch (UncheckedIOException | UnreadableValueException error) {
      fail(error);
      replyUnknown(List.of(entry), "a value file has failed; a restart may apply the write");
    } catch (RuntimeException error) {
      fail(new IOException("entry " + index + " could not be applied", error));
      entry.reply().completeExceptionally(error);
    }
  }

  /** Starts a new segment for a record of this size. Returns null if there can be none for now. */
  private @Nullable Segment startSegment(int record) {
    SegmentAllocator.ZeroFile zeros;
    try {
      zeros = allocator.take(record);
    } catch (NoSpaceException e) {
      needsSegment = true;
      noteDiskFull();
      return null;
    } catch (IOException e) {
      needsSegment = true;
      noteStalled(e); // the log itself was not touched, so no entry of it is in doubt
      return null;
    }
    try {
      Segment previous = segment;
      if (previous != null) {
        previous.seal(nextIndex); // this segment must be durable before a later one exists
        segment = null;
        previous.close();
        syncedIndex = nextIndex - 1;
      }
      Segment created =
          Segment.begin(folder, zeros.name(), zeros.file(), nextIndex, salts.getAsInt());
      segment = created;
      segments.added(SegmentFile.of(nextIndex), created.size());
      checkName();
      allocator.prepare();
      needsSegment = false;
      resumeWrites();
      return created;
    } catch (NoSpaceException e) {
      zeros.close();
      needsSegment = true;
      noteDiskFull();
      return null;
    } catch (IOException e) {
      zeros.close();
      fail(e);
      return null;
    }
  }

  private void noteDiskFull() {
    if (temporaryRefusal != Refusal.DISK_FULL) {
      temporaryRefusal = Refusal.DISK_FULL;
      LOG.error(
          "the disk of {} is full: writes are refused until there is room", folder.describe(""));
    }
  }

  private void noteStalled(IOException why) {
    if (temporaryRefusal == null) {
      temporaryRefusal = Refusal.LOG_STALLED;
      LOG.error(
          "no new segment could be made in {}: writes are refused until one can be",
          folder.describe(""),
          why);
    }
  }

  private void resumeWrites() {
    if (temporaryRefusal != null) {
      temporaryRefusal = null;
      LOG.info("the log in {} takes writes again", folder.describe(""));
    }
  }

  /** Refuses writes while the open segment lacks its name: no start would find them. */
  private void checkName() {
    SegmentFile newest = segments.newest();
    if (segment == null || newest == null) {
      return;
    }
    Object identity;
    try {
      identity = folder.identity(newest.name());
    } catch (IOException e) {
      identity = null;
    }
    if (!newest.name().equals(segmentName)) {
      segmentName = newest.name();
      segmentIdentity = identity;
    }
    boolean isThere = identity != null && identity.equals(segmentIdentity);
    if (isThere && loss != null) {
      loss = null;
      LOG.info("the log in {} is back, and takes writes again", folder.describe(""));
    } else if (!isThere && loss == null) {
      loss =
          folder.describe(segmentName)
              + " has vanished or was replaced, so only this process may still have the newest"
              + " writes; do not stop it: move the file back, or save the store with kvcli backup"
              + " FILE, and restore that file. The backup needs the folder snapshots beside this one;"
              + " create it if it is gone too";
      LOG.error("writes are refused: {}", loss);
    }
  }

  /** Returns whether {@link #maintain} has anything to do besides {@link #checkName}. */
  boolean needsMaintenance() {
    return !failed && (temporaryRefusal != null || mark.marked() < nextIndex - 1);
  }

  /** Marks how far the log is durable, and retries after a full disk. Runs every second. */
  void maintain() {
    if (failed) {
      return;
    }
    checkName();
    try {
      if (temporaryRefusal != null) {
        retryBlockedWork();
      }
      if (segment != null && syncedIndex < nextIndex - 1) {
        segment.sync(); // without sync_on_write, a power loss costs the writes of about a second
        syncedIndex = nextIndex - 1;
      }
      if (mark.marked() < syncedIndex) {
        mark();
      }
    } catch (NoSpaceException e) {
      noteDiskFull();
    } catch (IOException e) {
      fail(e);
    }
  }

  private void mark() throws IOException {
    try {
      mark.mark(syncedIndex);
    } catch (NoSpaceException e) {
      LOG.debug("the disk is too full to update the durable mark; trying again later", e);
    }
  }

  /** Retries failed work. Only a write can tell whether the disk has room for an open segment. */
  private void retryBlockedWork() throws IOException {
    Segment current = segment;
    if (bytesToErase > 0 && current != null && erase(current, bytesToErase)) {
      bytesToErase = 0;
    }
    allocator.retry();
    boolean wantsSegment = needsSegment || current == null;
    if (bytesToErase == 0 && (!wantsSegment || allocator.isReady())) {
      resumeWrites();
    }
  }

  /** Stops the log after an internal error. The outcome of all added entries is unknown. */
  void abandon(Throwable error) {
    fail(error);
    replyUnknown(buffered, "the log stopped because of an internal error");
    buffered.clear();
    buffer.clear();
  }

  private void fail(Throwable cause) {
    failed = true;
    LOG.fatal(
        "the log in {} failed: no more writes until a restart; check the disk",
        folder.describe(""),
        cause);
  }

  /** Makes all written entries durable and closes the files. */
  void close() throws IOException {
    if (segment != null) {
      if (!failed) {
        segment.sync();
        syncedIndex = nextIndex - 1;
      }
      segment.close();
    }
    try (mark) {
      if (!failed && mark.marked() < syncedIndex) {
        mark();
      }
    }
  }
}
