package io.raftkv.bootstrap.tools.convert;

import com.google.protobuf.ByteString;
import io.raftkv.adapters.storage.offline.restore.EtcdFiles;
import io.raftkv.bolt.BoltCursor;
import io.raftkv.bolt.BoltReader;
import io.raftkv.bolt.DamagedFileException;
import io.raftkv.protocol.etcd.KeyValue;
import io.raftkv.protocol.etcd.Lease;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The database of a stopped etcd, or of a snapshot. Revisions are etcd's here. For one thread. */
final class EtcdDatabase implements Closeable {
  /** The size of a database is a multiple of this one. */
  private static final int BLOCK_BYTES = 512;

  private final FileChannel file;
  private final BoltReader reader;

  private EtcdDatabase(Path path, boolean isSnapshot) throws IOException {
    file = FileChannel.open(path);
    try {
      reader = new BoltReader(file, file.size() - (isSnapshot ? BoltReader.HASH_BYTES : 0));
      if (isSnapshot && file.size() % BLOCK_BYTES == 0) {
        throw new DamagedFileException(
            "it has no checksum at its end: it was cut off, or it is only a part of a data folder");
      }
      if (isSnapshot && !reader.isFollowedByItsHash(_ -> {})) {
        throw new DamagedFileException("its checksum is wrong");
      }
    } catch (IOException e) {
      file.close();
      throw e;
    }
  }

  /** Opens a file of {@code etcdctl snapshot save}, and verifies its checksum. */
  static EtcdDatabase ofSnapshot(Path file) throws IOException {
    return new EtcdDatabase(file, true);
  }

  static EtcdDatabase of(EtcdFiles files) throws IOException {
    return new EtcdDatabase(files.database(), false);
  }

  /**
   * Returns the elements of a bucket from its end. Every etcd creates all buckets at its first
   * start.
   */
  BoltCursor backwards(String bucket) throws IOException {
    BoltCursor cursor = reader.backwards(bucket);
    if (cursor == null) {
      throw new DamagedFileException("it lacks the bucket " + bucket);
    }
    return cursor;
  }

  /** Returns all values of a small bucket, in the order of their keys. */
  List<ByteString> values(String bucket) throws IOException {
    List<ByteString> values = new ArrayList<>();
    BoltCursor cursor = backwards(bucket);
    for (var next = cursor.next(); next != null; next = cursor.next()) {
      values.add(ByteString.copyFrom(next.value()));
    }
    return values.reversed();
  }

  /**
   * Returns the number in the first eight bytes of a value, or in all of a shorter one; 0 if there
   * is no such key.
   */
  long number(String bucket, String key) throws IOException {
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
  long appliedIndex() throws IOException {
    return number("meta", "consistent_index");
  }

  /**
   * Returns the revision of the last compaction, even of an unfinished one; 0 if there was none.
   */
  long compacted() throws IOException {
    return Math.max(number("meta", "scheduledCompactRev"), number("meta", "finishedCompactRev"));
  }

  /** Returns the current revision. A compaction may have removed all its changes. */
  long revision() throws IOException {
    BoltCursor.Element last = backwards("key").next();
    return Math.max(last == null ? 1 : number(last.key()), compacted());
  }

  /** Returns the times to live of the leases in seconds, by id. */
  Map<Long, Long> leases() throws IOException {
    Map<Long, Long> leases = new TreeMap<>();
    for (ByteString value : values("lease")) {
      Lease lease = Lease.parseFrom(value);
      leases.put(lease.getID(), lease.getTTL());
    }
    return leases;
  }

  /** Reads an element of the bucket of keys again. */
  KeyValue version(long offset, int bytes) throws IOException {
    return KeyValue.parseFrom(reader.bytes(offset, bytes));
  }

  @Override
  public void close() throws IOException {
    file.close();
  }
}
