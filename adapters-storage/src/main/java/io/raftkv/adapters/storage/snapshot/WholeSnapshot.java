package io.raftkv.adapters.storage.snapshot;

import io.raftkv.adapters.storage.codec.KeyCodec;
import io.raftkv.adapters.storage.value.ReadAhead;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.StoredValue;
import io.raftkv.domain.key.UnreadableValueException;
import io.raftkv.domain.mvcc.HistoryEntry;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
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
  private final SnapshotReader.Values values;
  private final Closeable files;
  private final MessageDigest sha256 = SnapshotFormat.sha256();
  private final ReadAhead readAhead;
  private final Deque<ReadAhead.Read<Filled>> blocks = new ArrayDeque<>();
  private ByteBuffer current;
  private boolean isParsed;
  private boolean passesHistory;
  private boolean ended;
  private boolean closed;

  /** A part of a block's payload. Getting its bytes may read a value. */
  private record Part(int size, Supplier<ByteBuffer> bytes) {
    static Part of(ByteBuffer bytes) {
      return new Part(bytes.remaining(), () -> bytes);
    }
  }

  /**
   * A block with its values.
   *
   * @param bytes the encoded block, up to a value that could not be read; empty if nothing is left
   */
  private record Filled(byte type, ByteBuffer bytes, @Nullable UnreadableValueException error) {}

  /**
   * Continues a reader that has read the header.
   *
   * @param files closes the snapshot, and releases its value files
   */
  WholeSnapshot(
      SnapshotReader reader,
      SnapshotHeader header,
      SnapshotReader.Values values,
      boolean withHistory,
      ReadAhead readAhead,
      Closeable files) {
    this.readAhead = readAhead;
    this.reader = reader;
    this.values = values;
    this.files = files;
    Contents contents = reader.contents();
    passesHistory = withHistory && contents.hasHistory();
    long floor = passesHistory ? contents.historyFloor() : Contents.NO_HISTORY;
    current = new Contents(contents.wholeVersion(), floor, List.of()).beginning(header);
    sha256.update(current.duplicate());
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
    while (length > 0 && !current.hasRemaining()) {
      if (ended) {
        return -1;
      }
      current = nextBlock();
    }
    int count = Math.min(length, current.remaining());
    current.get(into, offset, count);
    return count;
  }

  private ByteBuffer nextBlock() throws IOException {
    try {
      parseAhead();
    } catch (MalformedSnapshotException e) {
      throw new IOException("the snapshot is corrupt " + e.getMessage(), e);
    }
    if (blocks.isEmpty()) {
      ended = true;
      return SnapshotFormat.end(sha256);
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
    sha256.update(block.bytes().duplicate());
    return block.bytes();
  }

  private void parseAhead() throws IOException, MalformedSnapshotException {
    while (!isParsed
        && blocks.size() < ReadAhead.DEPTH
        && (blocks.isEmpty() || blocks.getLast().hasBegun())) {
      SnapshotReader.Block block = reader.next();
      if (block == null) {
        isParsed = true;
      } else if (block.type() != SnapshotFormat.HISTORY) {
        begin(block.type(), parts(block));
      } else if (passesHistory) {
        begin(block.type(), historyParts(block));
      }
    }
  }

  private void begin(byte type, List<Part> parts) {
    long bytes = parts.stream().mapToLong(Part::size).sum();
    blocks.add(readAhead.begin(Math.clamp(bytes, 1, Integer.MAX_VALUE), () -> fill(type, parts)));
  }

  private static Filled fill(byte type, List<Part> parts) {
    List<ByteBuffer> read = new ArrayList<>();
    UnreadableValueException error = null;
    try {
      parts.forEach(part -> read.add(part.bytes().get()));
    } catch (UnreadableValueException e) {
      error = e;
    }
    return new Filled(
        type, read.isEmpty() ? ByteBuffer.allocate(0) : SnapshotFormat.block(type, read), error);
  }

  /** Returns the parts of the block's payload, with values in place of references. */
  private List<Part> parts(SnapshotReader.Block block) throws MalformedSnapshotException {
    ByteBuffer in = block.payload();
    if (block.type() != SnapshotFormat.KEYS && block.type() != SnapshotFormat.LEASED_KEYS) {
      return List.of(Part.of(in));
    }
    int numbers = (block.type() == SnapshotFormat.KEYS ? 4 : 5) * Long.BYTES;
    List<Part> parts = new ArrayList<>();
    SnapshotReader.parse(
        in,
        block.start(),
        () -> {
          int start = in.position();
          Key key = KeyCodec.decode(in);
          int length = in.getInt();
          if ((length & SnapshotFormat.REFERENCE) != 0) {
            length ^= SnapshotFormat.REFERENCE;
            in.putInt(in.position() - Integer.BYTES, length);
            parts.add(Part.of(in.slice(start, in.position() - start)));
            StoredValue value = values.at(key, in.getLong(), in.getInt(), length);
            parts.add(new Part(length, value::asReadOnlyBuffer));
            start = in.position() + 2 * Long.BYTES; // behind the digest
            in.position(start + numbers);
          } else {
            in.position(in.position() + length + numbers);
          }
          parts.add(Part.of(in.slice(start, in.position() - start)));
        });
    return parts;
  }

  /** Returns a part for each entry, so that the history can end before a damaged value. */
  private List<Part> historyParts(SnapshotReader.Block block) throws MalformedSnapshotException {
    List<Part> parts = new ArrayList<>();
    SnapshotReader.parse(
        block.payload(),
        block.start(),
        () -> {
          HistoryEntry entry = HistoryFormat.decode(block.payload(), values);
          parts.add(
              new Part(HistoryFormat.size(entry, null), () -> HistoryFormat.encode(entry, null)));
        });
    return parts;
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
