package io.raftkv.bootstrap.tools.convert;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnknownFieldSet;
import io.raftkv.bolt.EtcdDatabase;
import io.raftkv.protocol.etcd.CompactionRequest;
import io.raftkv.protocol.etcd.LeaseGrantRequest;
import io.raftkv.protocol.etcd.LeaseRevokeRequest;
import io.raftkv.protocol.etcd.WalEntry;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;

/**
 * The writes in etcd's log that a database may lack. They count even if the member does not know
 * them to be committed, since the leader may have acknowledged them.
 *
 * <p>etcd 3.4 does not advance the database's index for leases, compactions and the switch of
 * authentication. So these count only if the database does not show their effect.
 */
final class UnappliedWrites implements EtcdLog.Entries {
  // A request has one field whose number says what it asks for.
  private static final int VERSION_2 = 2;
  private static final int COMPACT = 7;
  private static final int GRANT = 8;
  private static final int REVOKE = 9;
  private static final int ENABLE_AUTH = 1000;
  private static final int DISABLE_AUTH = 1011;

  /**
   * The fields that change nothing which is converted: id, header, reads, logins, alarms, remaining
   * times of leases, and facts about the cluster.
   */
  private static final Set<Integer> HARMLESS =
      Set.of(1, 100, 3, 1013, 1102, 1106, 1107, 1202, 1012, 10, 11, 1300, 1301, 1302);

  private final long applied;
  private final long compacted;
  private final Set<Long> leases;
  private final boolean isAuthEnabled;
  private final NavigableMap<Long, Write> writes = new TreeMap<>();

  /** A write, of which only the last one with the same subject matters. */
  private record Write(String subject, boolean isApplied) {}

  UnappliedWrites(EtcdDatabase database) throws IOException {
    applied = database.appliedIndex();
    compacted = database.compacted();
    leases = database.leases().keySet();
    isAuthEnabled = EtcdUsers.isAuthEnabled(database);
  }

  @Override
  public void add(WalEntry entry) throws IOException {
    writes.tailMap(entry.getIndex()).clear();
    if (entry.getIndex() <= applied || entry.getType() != 0) {
      return;
    }
    UnknownFieldSet request = UnknownFieldSet.parseFrom(entry.getData());
    if (request.hasField(VERSION_2)) {
      return; // members before 3.6 announce themselves in this way
    }
    for (var field : request.asMap().entrySet()) {
      if (!HARMLESS.contains(field.getKey())) {
        ByteString content = ByteString.copyFrom(field.getValue().getLengthDelimitedList());
        writes.put(entry.getIndex(), write(entry.getIndex(), field.getKey(), content));
      }
    }
  }

  private Write write(long index, int kind, ByteString content) throws IOException {
    return switch (kind) {
      case COMPACT ->
          new Write(
              "entry " + index, CompactionRequest.parseFrom(content).getRevision() <= compacted);
      case GRANT -> lease(LeaseGrantRequest.parseFrom(content).getID(), true);
      case REVOKE -> lease(LeaseRevokeRequest.parseFrom(content).getID(), false);
      case ENABLE_AUTH, DISABLE_AUTH -> new Write("auth", isAuthEnabled == (kind == ENABLE_AUTH));
      default -> new Write("entry " + index, false);
    };
  }

  private Write lease(long id, boolean exists) {
    return new Write("lease " + id, leases.contains(id) == exists);
  }

  void forgetAfter(long index) {
    writes.tailMap(index, false).clear();
  }

  long count() {
    Map<String, Write> last = new HashMap<>();
    writes.values().forEach(write -> last.put(write.subject(), write));
    return last.values().stream().filter(write -> !write.isApplied()).count();
  }
}
