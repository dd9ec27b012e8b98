package io.raftkv.adapters.storage.snapshot;

import io.raftkv.adapters.storage.codec.HistoryPartCodec;
import io.raftkv.adapters.storage.value.ReadAhead;
import io.raftkv.domain.history.HistoryPart;
import io.raftkv.domain.key.UnreadableValueException;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;
import org.jspecify.annotations.Nullable;

/**
 * A snapshot that refers to value files, read as one that holds its values. Backups and other nodes
 * get this form. Without its history, it has the oldest version that can express the state. One
 * thread reads, and any thread may close.
 */
final class WholeSnapshot extends InputStream {
  private static final Logger LOG = LogManager.getLogger(WholeSnapshot.class);

  private final SnapshotReader reader;

  private final Closeable files;
  private final BlockTransformer whole;
  private final ReadAhead readAhead;
  private final Deque<ReadAhead.Read<Filled>> blocks = new ArrayDeque<>();
  private @Nullable ByteBuffer current = ByteBuffer.allocate(0); // null after the end
  private boolean isParsed;
  private boolean passesHistory;

  private boolean closed;

  /**
   * A block with its values.
   *
   * @param bytes the encoded block, up to a value that could not be read; empty if nothing is left
   */
  private record Filled(byte type, ByteBuffer bytes, @Nullable UnreadableValueException error) {}

  /**
   * Continues a reader that has opened its value files.
   *
   * @param files closes the snapshot, and releases its value files
   */
  WholeSnapshot(SnapshotReader reader, boolean withHistory, ReadAhead readAhead, Closeable files) {
    this.readAhead = readAhead;
    this.reader = reader;
    this.files = files;
    Contents contents = reader.contents();
    passesHistory = withHistory && contents.hasHistory();
    long floor = passesHistory ? contents.historyFloor() : Contents.NO_HISTORY;
    ByteBuffer beginning =
        new Contents(contents.wholeVersion(), floor, contents.hasBlocks(), List.of())
            .beginning(reader.header());
    whole = new BlockTransformer(beginning, this::nextBlock);
  }

  @Override
  public int read() throws IOException {
    byte[] one = new byte[1];
    return read(one, 0, 1) < 0 ? -1 : one[0] & 0xFF;
  }

  @Override
  public synchronized int read(byte[] into, int offset, int length) throws IOException {
    Objects.checkFromIndexSize(offset, length, into.length);
    if (closed) {
      throw new IOException("the snapshot is closed");
    }
    try {
      while (length > 0 && current != null && !current.hasRemaining()) {
        current = whole.next();
      }
    } catch (MalformedSnapshotException e) {
      throw new IOException("the snapshot is corrupt " + e.getMessage(), e);
    }
    if (current == null) {
      return length == 0 ? 0 : -1;
    }
    int count = Math.min(length, current.remaining());
    current.get(into, offset, count);
    return count;
  }

  private @Nullable ByteBuffer nextBlock() throws IOException, MalformedSnapshotException {
    parseAhead();
    if (blocks.isEmpty()) {
      return null;
    }
    Filled block = blocks.remove().finish();
    boolean isHistory = block.type() == SnapshotFormat.HISTORY;
    if (isHistory && !passesHistory) {
      return ByteBuffer.allocate(0);
    }
    UnreadableValueException error = block.error();
    if (error != null) {
      if (!isHistory) {
        throw new IOException(error.getMessage(), error);
      }
      LOG.warn("{}; another node gets only the history after that value", error.getMessage());
      passesHistory = false;
    }

    return block.bytes();
  }

  private void parseAhead() throws IOException, MalformedSnapshotException {
    while (!isParsed
        && blocks.size() < ReadAhead.DEPTH
        && (blocks.isEmpty() || blocks.getLast().hasBegun())) {
      Block block = reader.next();
      if (block == null) {
        isParsed = true;
      } else if (!block.hasEntries()) {
        blocks.add(
            readAhead.begin(
                block.payload().limit(), () -> new Filled(block.type(), block.encoded(), null)));
      } else if (passesHistory
          || (block.type() != SnapshotFormat.HISTORY
              && block.type() != SnapshotFormat.HISTORY_PARTS)) {
        List<EntryCodec.Entry> entries = reader.entries(block);
        long bytes = entries.stream().mapToLong(entry -> EntryCodec.size(entry, false)).sum();
        if (bytes > SnapshotFormat.BLOCK_BYTES_MAX) {
          throw block.malformed("a block of " + bytes + " bytes");
        }
        blocks.add(readAhead.begin((int) bytes, () -> fill(block.type(), entries, (int) bytes)));
      }
    }
  }

  /** Reads the values of the entries, up to the first damaged one that the others need. */
  private static Filled fill(byte type, List<EntryCodec.Entry> entries, int bytes) {
    ByteBuffer block = SnapshotFormat.newBlock(bytes);
    for (EntryCodec.Entry entry : entries) {
      int start = block.position();
      try {
        EntryCodec.encode(entry, null, block);
      } catch (UnreadableValueException e) {
        if (entry instanceof EntryCodec.Part(HistoryPart part) && !e.isPassing()) {
          LOG.warn("{}; another node gets the history without that part", e.getMessage());
          HistoryPartCodec.encode(part, block.position(start));
          block.putInt(0); // an empty value, which counts as damaged there
          continue;
        }
        boolean isFirst = start == SnapshotFormat.BLOCK_HEADER_BYTES;
        return new Filled(
            type, isFirst ? block.limit(0) : SnapshotFormat.finish(type, block.position(start)), e);
      }
    }
    return new Filled(type, SnapshotFormat.finish(type, block), null);
  }

  @Override
  public synchronized void close() throws IOException {
    if (!closed) {
      closed = true;
      blocks.forEach(ReadAhead.Read::abandon);
      blocks.clear();
      files.close(); // last, since a read without its file would report damage
    }
  }
}
