package io.raftkv.adapters.grpc.etcd.admin;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedOutputStream;
import io.raftkv.adapters.grpc.etcd.call.EtcdMessages;
import io.raftkv.adapters.grpc.etcd.call.ResponseHeaders;
import io.raftkv.application.api.kv.Leases;
import io.raftkv.application.api.kv.PageReply;
import io.raftkv.domain.mvcc.KeyEntry;
import io.raftkv.protocol.etcd.KeyValue;
import io.raftkv.protocol.etcd.Lease;
import java.nio.ByteBuffer;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The store as a snapshot of etcd, from which {@code etcdctl snapshot restore} makes a data folder.
 * It has the latest version of each key, like a store that was compacted just before.
 */
final class SnapshotFile {
  /** The buckets that etcd expects even if they are empty. */
  private static final List<String> EMPTY =
      List.of("alarm", "cluster", "members", "members_removed");

  private SnapshotFile() {}

  /**
   * Lays out a snapshot.
   *
   * @param page all keys at one revision
   * @param term the term of Raft
   */
  static BoltWriter of(
      PageReply.Page page, List<Leases.Held> leases, SnapshotAuth auth, long term) {
    Map<String, List<? extends BoltWriter.Element>> buckets = new HashMap<>(auth.buckets());
    EMPTY.forEach(name -> buckets.put(name, List.of()));
    buckets.put("key", new Versions(page.entries()));
    List<BoltWriter.Element> granted = new ArrayList<>();
    leases.stream()
        .sorted(Comparator.comparing(Leases.Held::id, Long::compareUnsigned))
        .forEach(lease -> granted.add(element(lease)));
    buckets.put("lease", granted);
    // With shards, keys may be ahead of the page. The file has no history up to them, either.
    long newest =
        page.entries().stream()
            .mapToLong(entry -> entry.versioned().modRevision())
            .reduce(page.storeRevision(), Math::max);
    ByteString revision = revision(ResponseHeaders.toEtcd(newest), 0);
    buckets.put(
        "meta",
        List.of(
            new BoltWriter.Known(ByteString.copyFromUtf8("consistent_index"), number(1)),
            new BoltWriter.Known(ByteString.copyFromUtf8("finishedCompactRev"), revision),
            new BoltWriter.Known(ByteString.copyFromUtf8("scheduledCompactRev"), revision),
            new BoltWriter.Known(ByteString.copyFromUtf8("term"), number(term))));
    return new BoltWriter(buckets);
  }

  private static BoltWriter.Element element(Leases.Held lease) {
    return new BoltWriter.Known(
        number(lease.id()),
        Lease.newBuilder()
            .setID(lease.id())
            .setTTL(lease.timeToLive().toSeconds())
            .build()
            .toByteString());
  }

  private static ByteString number(long number) {
    return ByteString.copyFrom(ByteBuffer.allocate(Long.BYTES).putLong(number).rewind());
  }

  /** Returns the bbolt key of a version: its revision, and its position within that revision. */
  private static ByteString revision(long revision, long position) {
    return ByteString.copyFrom(
        ByteBuffer.allocate(2 * Long.BYTES + 1)
            .putLong(revision)
            .put((byte) '_')
            .putLong(position)
            .rewind());
  }

  /** The versions of all keys in the order of their revisions, encoded when they are needed. */
  private static final class Versions extends AbstractList<BoltWriter.Element> {
    private final List<KeyEntry> entries;
    private final int[] positions;

    Versions(List<KeyEntry> keys) {
      entries = new ArrayList<>(keys);
      entries.sort(Comparator.comparingLong(entry -> entry.versioned().modRevision()));
      positions = new int[entries.size()];
      for (int i = 1; i < positions.length; i++) {
        boolean together =
            entries.get(i).versioned().modRevision()
                == entries.get(i - 1).versioned().modRevision();
        positions[i] = together ? positions[i - 1] + 1 : 0;
      }
    }

    @Override
    public BoltWriter.Element get(int index) {
      KeyEntry entry = entries.get(index);
      return new Version(
          revision(ResponseHeaders.toEtcd(entry.versioned().modRevision()), positions[index]),
          entry);
    }

    @Override
    public int size() {
      return entries.size();
    }
  }

  /** A version whose size is known without its value, which may lie on disk. */
  private record Version(ByteString key, KeyEntry entry) implements BoltWriter.Element {
    @Override
    public int size() {
      int bytes = entry.versioned().value().size();
      int field =
          CodedOutputStream.computeTagSize(KeyValue.VALUE_FIELD_NUMBER)
              + CodedOutputStream.computeUInt32SizeNoTag(bytes)
              + bytes;
      return EtcdMessages.keyValue(entry, false).getSerializedSize() + (bytes == 0 ? 0 : field);
    }

    @Override
    public ByteString value() {
      return EtcdMessages.keyValue(entry, true).toByteString();
    }
  }
}
