package io.raftkv.bootstrap.etcd.convert;

import com.google.protobuf.ByteString;
import io.raftkv.bolt.DamagedFileException;
import io.raftkv.bolt.EtcdDatabase;
import io.raftkv.domain.lease.Lease;
import io.raftkv.protocol.etcd.AlarmMember;
import io.raftkv.protocol.etcd.AlarmRequest;
import io.raftkv.protocol.etcd.AlarmType;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/**
 * The contents of etcd's database, which {@link EtcdReplay} may bring up to date. Revisions are
 * etcd's here. The values stay in the database, which must remain open.
 */
final class EtcdStore {

  /** The history may take this part of the heap. */
  static final int HISTORY_PARTS = 4;

  private final EtcdKeys keys;
  private final EtcdAuth auth;
  private final Map<Long, Lease> leases = new TreeMap<>();
  private final Set<AlarmMember> alarms = new LinkedHashSet<>();
  private long compacted;

  /**
   * Reads the database.
   *
   * @throws IllegalArgumentException if it has something that RaftKV cannot have
   */
  EtcdStore(EtcdDatabase database) throws IOException {
    auth = new EtcdAuth(database);
    database.leases().forEach(this::grant);
    for (ByteString alarm : database.keys("alarm")) {
      alarms.add(AlarmMember.parseFrom(alarm));
    }
    compacted = database.compacted();
    keys = new EtcdKeys(database, Runtime.getRuntime().maxMemory() / HISTORY_PARTS);
  }

  /** Opens a file of {@code etcdctl snapshot save}, and verifies it. */
  static EtcdDatabase openSnapshot(Path file) throws IOException {
    EtcdDatabase database = new EtcdDatabase(FileChannel.open(file), true);
    try {
      if (EtcdDatabase.lacksHash(Files.size(file))) {
        throw new DamagedFileException(
            "it has no checksum at its end: it was cut off, or it is only a part of a data folder");
      }
      if (!database.isFollowedByItsHash(_ -> {})) {
        throw new DamagedFileException("its checksum is wrong");
      }
      return database;
    } catch (IOException e) {
      database.close();
      throw e;
    }
  }

  EtcdKeys keys() {
    return keys;
  }

  EtcdAuth auth() {
    return auth;
  }

  long revision() {
    return keys.revision() + 1;
  }

  /** Returns the revision of the last compaction; 0 if there was none. */
  long compacted() {
    return compacted;
  }

  /** Compacts the history, unless etcd would refuse that revision. */
  void compact(long revision) {
    if (revision > compacted && revision <= revision()) {
      compacted = revision;
      keys.compact(revision - 1);
    }
  }

  List<Lease> leases() {
    return List.copyOf(leases.values());
  }

  /** Adds a lease, unless it exists. Returns the lease with that id. */
  Lease grant(long id, long seconds) {
    try {
      return leases.computeIfAbsent(
          id, _ -> new Lease(id, TimeUnit.SECONDS.toMillis(Math.max(1, seconds)), 1));
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException("RaftKV does not allow the id of the lease " + id, e);
    }
  }

  void revoke(long id) {
    leases.remove(id);
  }

  void apply(AlarmRequest request) {
    AlarmMember alarm =
        AlarmMember.newBuilder()
            .setMemberID(request.getMemberID())
            .setAlarm(request.getAlarm())
            .build();
    switch (request.getAction()) {
      case ACTIVATE -> alarms.add(alarm);
      case DEACTIVATE -> alarms.remove(alarm);
      case GET, UNRECOGNIZED -> {}
    }
  }

  boolean hasAlarm(AlarmType type) {
    return alarms.stream().anyMatch(one -> one.getAlarm() == type);
  }
}
