package io.raftkv.adapters.storage.snapshot;

import io.raftkv.adapters.storage.codec.KeyCodec;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.UnreadableValueException;
import io.raftkv.domain.mvcc.HistoryEntry;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;

/**
 * A snapshot that refers to value files, read as one that holds its values. Backups and other nodes
 * get this form. Without its history, it has the oldest version that can express the state. For one
 * thread.
 */
final class WholeSnapshot extends InputStream {
  private static final Logger LOG = LogManager.getLogger(WholeSnapshot.class);

  private final SnapshotReader reader;
  private final SnapshotReader.Values values;
  private final Closeable files;
  private final MessageDigest sha256 = SnapshotFormat.sha256();
  private ByteBuffer current;
  private boolean passesHistory;
  private boolean ended;
  private boolean closed;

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
      Closeable files) {
    this.reader = reader;
    this.values = values;
    this.files = files;
    Contents contents = reader.contents();
    passesHistory = withHistory && contents.hasHistory();
    if (passesHistory) {
      ByteBuffer first = SnapshotFormat.beginning(header, SnapshotFormat.VERSION);
      ByteBuffer second =
          new Contents(contents.wholeVersion(), contents.historyFloor(), List.of()).block();
      current =
          ByteBuffer.allocate(first.remaining() + second.remaining()).put(first).put(second).flip();
    } else {
      current = SnapshotFormat.beginning(header, contents.wholeVersion());
    }
    sha256.update(current.duplicate());
  }

  @Override
  public int read() throws IOException {
    byte[] one = new byte[1];
    return read(one, 0, 1) < 0 ? -1 : one[0] & 0xFF;
  }

  @Override
  public int read(byte[] into, int offset, int length) throws IOException {
    Objects.checkFromIndexSize(offset, length, into.length);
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
      SnapshotReader.Block block = reader.next();
      if (block == null) {
        ended = true;
        return SnapshotFormat.end(sha256);
      }
      List<ByteBuffer> parts =
          block.type() == SnapshotFormat.HISTORY ? historyParts(block) : parts(block);
      int length = parts.stream().mapToInt(ByteBuffer::remaining).sum();
      if (length == 0) {
        return ByteBuffer.allocate(0);
      }
      ByteBuffer out = ByteBuffer.allocate(SnapshotFormat.BLOCK_HEADER_BYTES + length);
      out.position(SnapshotFormat.BLOCK_HEADER_BYTES);
      parts.forEach(out::put);
      SnapshotFormat.putBlockHeader(out, 0, block.type(), length);
      sha256.update(out.array());
      return out.flip();
    } catch (MalformedSnapshotException e) {
      throw new IOException("the snapshot is corrupt " + e.getMessage(), e);
    } catch (UnreadableValueException e) {
      throw new IOException(e.getMessage(), e);
    }
  }

  /** Returns the parts of the block's payload, with values in place of references. */
  private List<ByteBuffer> parts(SnapshotReader.Block block) throws MalformedSnapshotException {
    ByteBuffer in = block.payload();
    if (block.type() != SnapshotFormat.KEYS && block.type() != SnapshotFormat.LEASED_KEYS) {
      return List.of(in);
    }
    int numbers = (block.type() == SnapshotFormat.KEYS ? 4 : 5) * Long.BYTES;
    List<ByteBuffer> parts = new ArrayList<>();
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
            parts.add(in.slice(start, in.position() - start));
            parts.add(values.at(key, in.getLong(), in.getInt(), length).asReadOnlyBuffer());
            start = in.position() + 2 * Long.BYTES; // behind the digest
            in.position(start + numbers);
          } else {
            in.position(in.position() + length + numbers);
          }
          parts.add(in.slice(start, in.position() - start));
        });
    return parts;
  }

  /** Works as {@link #parts}. A damaged value ends the history, so that the keys still arrive. */
  private List<ByteBuffer> historyParts(SnapshotReader.Block block)
      throws MalformedSnapshotException {
    List<ByteBuffer> parts = new ArrayList<>();
    if (passesHistory) {
      try {
        SnapshotReader.parse(
            block.payload(),
            block.start(),
            () -> {
              HistoryEntry entry = HistoryFormat.decode(block.payload(), values);
              ByteBuffer part = ByteBuffer.allocate(HistoryFormat.size(entry, null));
              HistoryFormat.encode(entry, null, part);
              parts.add(part.flip());
            });
      } catch (UnreadableValueException e) {
        LOG.warn("{}; another node gets only the history after that value", e.getMessage());
        passesHistory = false;
      }
    }
    return parts;
  }

  @Override
  public void close() throws IOException {
    if (!closed) {
      closed = true;
      files.close();
    }
  }
}
