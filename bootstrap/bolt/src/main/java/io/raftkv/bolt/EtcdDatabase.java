package io.raftkv.bolt;

import com.google.protobuf.ByteString;
import io.raftkv.protocol.etcd.KeyValue;
import io.raftkv.protocol.etcd.Lease;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.LongConsumer;

/** The database of a stopped etcd, or of a snapshot. Revisions are etcd's here. For one thread. */
public final class EtcdDatabase implements Closeable {
  /** The size of a database is a multiple of this one. */
  public static final int BLOCK_BYTES = 512;

  /** The size of the key of a change: its revision, an underscore, and its position in there. */
  private static final int POSITION_BYTES = 17;

  private final FileChannel file;
  private final BoltReader reader;

  /**
   * Opens a database, which then owns the file. A failure closes the file.
   *
   * @param isSnapshot whether the file is one of {@code etcdctl snapshot save}, with a checksum
   */
  public EtcdDatabase(FileChannel file, boolean isSnapshot) throws IOException {
    this.file = file;
    try {
      reader = new BoltReader(file, file.size() - (isSnapshot ? BoltReader.HASH_BYTES : 0));
    } catch (IOException e) {
      file.close();
      throw e;
    }
  }

  /**
   * Returns whether a file of this size is a database alone, without the checksum of a snapshot.
   */
  public static boolean lacksHash(long fileBytes) {
    return fileBytes % BLOCK_BYTES == 0;
  }

  /** Works as {@link BoltReader#isFollowedByItsHash}. */
  public boolean isFollowedByItsHash(LongConsumer progress) throws IOException {
    return reader.isFollowedByItsHash(progress);
  }

  /**
   * Returns the changes since the last compaction, and the versions that were current then. The
   * newest comes first. The value of each element is a {@link KeyValue}.
   */
  public BoltCursor changes() throws IOException {
    return backwards("key");
  }

  /** Returns the revision of one of the {@link #changes}. */
  public static long revisionOf(BoltCursor.Element change) throws DamagedFileException {
    if (change.key().limit() < POSITION_BYTES) {
      throw new DamagedFileException("a revision has the wrong length");
    }
    return change.key().getLong(0);
  }

  /** Returns whether one of the {@link #changes} deletes its key, which one more byte marks. */
  public static boolean isDeletion(BoltCursor.Element change) {
    return change.key().limit() > POSITION_BYTES;
  }

  /**
   * Returns the elements of a bucket from its end. Every etcd creates all buckets at its first
   * start.
   */
  private BoltCursor backwards(String bucket) throws IOException {
    BoltCursor cursor = reader.backwards(bucket);
    if (cursor == null) {
      throw new DamagedFileException("it lacks the bucket " + bucket);
    }
    return cursor;
  }

  /** Returns all values of a small bucket, in the order of their keys. */
  public List<ByteString> values(String bucket) throws IOException {
    List<ByteString> values = new ArrayList<>();
    BoltCursor cursor = backwards(bucket);
    for (var next = cursor.next(); next != null; next = cursor.next()) {
      values.add(ByteString.copyFrom(next.value()));
    }
    return values.reversed();
  }

  /** Returns all keys of a small bucket. */
  public List<ByteString> keys(String bucket) throws IOException {
    List<ByteString> keys = new ArrayList<>();
    BoltCursor cursor = backwards(bucket);
    for (var next = cursor.next(); next != null; next = cursor.next()) {
      keys.add(ByteString.copyFrom(next.key()));
    }
    return keys;
  }

  /**
   * Returns the number in the first eight bytes of a value, or in all of a shorter one; 0 if there
   * is no such key.
   */
  public long number(String bucket, String key) throws IOException {
    BoltCursor cursor = backwards(bucket);
    for (var next = cursor.next(); next != null; next = cursor.next()) {
      if (next.key().equals(StandardCharsets.UTF_8.encode(key))) {
        return number(next.value());
      }
    }
    return 0;
  }

  private static long number(ByteBuffer bytes) {
    long number = 0;
    for (int i = 0; i < Math.min(Long.BYTES, bytes.limit()); i++) {
      number = (number << Byte.SIZE) | Byte.toUnsignedLong(bytes.get(i));
    }
    return number;
  }

  /** Returns the index of the log up to which the database is known to have all entries. */
  public long appliedIndex() throws IOException {
    return number("meta", "consistent_index");
  }

  /**
   * Returns the revision of the last compaction, even of an unfinished one; 0 if there was none.
   */
  public long compacted() throws IOException {
    return Math.max(number("meta", "scheduledCompactRev"), number("meta", "finishedCompactRev"));
  }

  /** Returns the current revision. A compaction may have removed all its changes. */
  public long revision() throws IOException {
    BoltCursor.Element last = changes().next();
    return Math.max(last == null ? 1 : revisionOf(last), compacted());
  }

  /** Returns the times to live of the leases in seconds, by id. */
  public Map<Long, Long> leases() throws IOException {
    Map<Long, Long> leases = new TreeMap<>();
    for (ByteString value : values("lease")) {
      Lease lease = Lease.parseFrom(value);
      leases.put(lease.getID(), lease.getTTL());
    }
    return leases;
  }

  /** Reads an element of the bucket of keys again. */
  public KeyValue version(long offset, int bytes) throws IOException {
    return KeyValue.parseFrom(reader.bytes(offset, bytes));
  }

  @Override
  public void close() throws IOException {
    file.close();
  }

  /** Returns whether etcd has given up its first start before it could store any key. */
  public boolean isBlank() throws IOException {
    return reader.backwards("key") == null;
  }
}
