package io.raftkv.adapters.storage.directory;

import static io.raftkv.adapters.storage.directory.DataDirectory.CONVERSION;
import static io.raftkv.adapters.storage.directory.DataDirectory.ERASURE;
import static io.raftkv.adapters.storage.directory.DataDirectory.LOG;
import static io.raftkv.adapters.storage.directory.DataDirectory.MEMBER;
import static io.raftkv.adapters.storage.directory.DataDirectory.RESTORING;
import static io.raftkv.adapters.storage.directory.DataDirectory.SHARDS;
import static io.raftkv.adapters.storage.directory.DataDirectory.SNAPSHOTS;
import static io.raftkv.adapters.storage.directory.DataDirectory.any;
import static io.raftkv.adapters.storage.directory.DataDirectory.damageOf;
import static io.raftkv.adapters.storage.directory.DataDirectory.names;

import io.raftkv.adapters.storage.directory.DataDirectory.Etcd;
import io.raftkv.adapters.storage.offline.IoErrors;
import io.raftkv.adapters.storage.snapshot.SnapshotFolder;
import io.raftkv.adapters.storage.value.ValueFormat;
import io.raftkv.application.port.Stored;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The reasons for refusing a data folder, with their conditions. The first that holds counts. */
public enum Obstacle {
  DAMAGED,
  CONVERSION_INTERRUPTED,
  NESTED_FOLDER,
  DATA_OF_ETCD,
  OF_MEMBER,
  NO_DATA_FOLDER,
  BELOW_RESTORED,
  LOG_MISSING,
  LOG_UNMOUNTED,
  RESTORE_INTERRUPTED,
  IDENTITY_MISSING,
  STANDALONE_LOG,
  NOT_EMPTY,
  OWN_DATA,
  DATA_IN_ROOT;

  private static final int NAMED_MAX = 3;

  /** Returns the obstacles that rule out a purpose. */
  static Set<Obstacle> to(Purpose purpose) {
    Set<Obstacle> incomplete =
        EnumSet.of(BELOW_RESTORED, LOG_MISSING, LOG_UNMOUNTED, RESTORE_INTERRUPTED);
    Set<Obstacle> toStart = with(incomplete, CONVERSION_INTERRUPTED, NESTED_FOLDER, DATA_OF_ETCD);
    return with(
        switch (purpose) {
          case SERVE_ALONE -> with(toStart, OF_MEMBER, IDENTITY_MISSING);
          case SERVE_IN_CLUSTER -> toStart;
          case OPEN_REPLICA -> Set.of(RESTORE_INTERRUPTED, STANDALONE_LOG);
          case NEST -> Set.of(DATA_IN_ROOT);
          case RESTORE -> Set.of(NOT_EMPTY);
          case CONVERT -> Set.of(NESTED_FOLDER, OWN_DATA);
          case CONTINUE_CONVERSION -> Set.of();
          case MIGRATE -> with(incomplete, NO_DATA_FOLDER, OF_MEMBER, IDENTITY_MISSING);
          case VERIFY_ALONE -> with(incomplete, NO_DATA_FOLDER, IDENTITY_MISSING);
          case RECOVER, VERIFY_MEMBER -> Set.of(NO_DATA_FOLDER);
          case DUMP -> Set.of(NO_DATA_FOLDER, OF_MEMBER);
        },
        DAMAGED);
  }

  private static Set<Obstacle> with(Set<Obstacle> some, Obstacle first, Obstacle... more) {
    Set<Obstacle> all = EnumSet.of(first, more);
    all.addAll(some);
    return all;
  }

  boolean isIn(DataDirectory found, Purpose purpose) {
    return switch (this) {
      case DAMAGED -> damage(found, purpose) != null;
      case CONVERSION_INTERRUPTED -> found.isConversionInterrupted();
      case NESTED_FOLDER -> holds(found, Etcd.NESTED_FOLDER);
      case DATA_OF_ETCD ->
          found.etcd() instanceof Stored.Valid
              && (!holds(found, Etcd.CONVERTED) || found.newestSnapshot() == 0);
      case OF_MEMBER -> found.has(MEMBER);
      case NO_DATA_FOLDER -> !found.has(LOG + "/") && !found.has(SNAPSHOTS + "/");
      case BELOW_RESTORED ->
          found.isNew() && names(found.snapshots()).isEmpty() && found.restoredParent() != null;
      case LOG_MISSING -> found.isNew() && !found.hasLostLog() && hadLog(found, purpose);
      case LOG_UNMOUNTED -> found.hasLostLog() && !wasMigrated(found, purpose);
      case RESTORE_INTERRUPTED ->
          !any(found.snapshots(), SnapshotFolder::isSnapshot)
              && (purpose == Purpose.OPEN_REPLICA
                  ? found.has(RESTORING + "/")
                  : found.isNew()
                      && (found.has(RESTORING + "/")
                          || any(found.snapshots(), SnapshotFolder::isUnfinished)));
      case IDENTITY_MISSING ->
          !found.hasStandaloneLog() && any(found.raft(), name -> name.matches("[0-9a-f-]{36}/"));
      case STANDALONE_LOG -> found.hasStandaloneLog();
      case NOT_EMPTY -> !found.occupants().isEmpty();
      case OWN_DATA -> !found.ownData().isEmpty();
      case DATA_IN_ROOT ->
          any(found.entries(), name -> name.startsWith(MEMBER))
              || Stream.of(CONVERSION, SHARDS + "/", RESTORING + "/").anyMatch(found::has)
              || any(found.log(), name -> name.startsWith("wal-"))
              || any(
                  found.snapshots(), name -> name.contains(".rkv") || ValueFormat.isValueFile(name))
              || (!holds(found, Etcd.NESTED_FOLDER) && !names(found.raft()).isEmpty());
    };
  }

  /** Damage in a marker must not stop the tools with which an operator saves the data. */
  private static @Nullable String damage(DataDirectory found, Purpose purpose) {
    return switch (purpose) {
      case OPEN_REPLICA, RECOVER, VERIFY_MEMBER, DUMP ->
          damageOf(found.entries(), found.log(), found.snapshots());
      case NEST, VERIFY_ALONE ->
          damageOf(found.entries(), found.log(), found.snapshots(), found.raft());
      default -> found.damage();
    };
  }

  /** The migration of an earlier release leaves the mark of the log that it moves aside. */
  private static boolean wasMigrated(DataDirectory found, Purpose purpose) {
    return purpose != Purpose.SERVE_ALONE
        && any(
            found.entries(),
            name -> name.startsWith(LOG + ".migrated-") || name.startsWith(MEMBER));
  }

  private static boolean holds(DataDirectory found, Etcd content) {
    return found.etcd().equals(new Stored.Valid<>(content));
  }

  /** A restore leaves one snapshot, and an interrupted first start may add value files. */
  private static boolean hadLog(DataDirectory found, Purpose purpose) {
    long snapshots = names(found.snapshots()).stream().filter(SnapshotFolder::isSnapshot).count();
    // A node that still waits for its cluster has the file of erasures, but no log.
    boolean hasStarted = purpose == Purpose.SERVE_ALONE && found.has(ERASURE);
    boolean hasWaited = found.securityLines().contains(DataDirectory.MEMBERS_PENDING);
    return snapshots > 0
        ? snapshots > 1 || hasStarted || found.mark().hasServed()
        : any(found.snapshots(), ValueFormat::isValueFile)
            || found.mark().isComplete()
            || (hasStarted && !hasWaited && found.has(SNAPSHOTS + "/"));
  }

  /** Returns the message, which says what to do. */
  String reason(DataDirectory found, Purpose purpose) {
    Path path = found.path();
    MemberFolder nested = new MemberFolder(path, null);
    return switch (this) {
      case DAMAGED -> Objects.requireNonNull(damage(found, purpose));
      case CONVERSION_INTERRUPTED ->
          "the conversion of " + path + " was interrupted; run raftkv convert again";
      case NESTED_FOLDER ->
          purpose == Purpose.CONVERT
              ? nested.data()
                  + " holds data of RaftKV; nothing was changed: convert into a new folder"
              : "%s is a data folder of bin/etcd; name %s as storage.data_dir, and %s as raft.raft_dir"
                  .formatted(path, nested.data(), nested.raft());
      case DATA_OF_ETCD -> ofEtcd(found, path);
      case OF_MEMBER -> ofMember(path, purpose);
      case NO_DATA_FOLDER ->
          (found.entries() instanceof Stored.Absent
                  ? "there is no folder " + path
                  : path
                      + " is not a data folder of RaftKV: there is neither a folder wal nor a folder snapshots in it")
              + "; give the folder that the server has as storage.data_dir";
      case BELOW_RESTORED ->
          "%s is empty, but %s holds restored data; nothing was changed: name that folder as storage.data_dir, or move its snapshots away and restore into the empty one"
              .formatted(path, found.restoredParent());
      case LOG_MISSING ->
          "%s has files of a server, but neither its log nor %s; nothing was changed: copy the whole folder, or give up the writes after the newest snapshot with raftkv restore --from SNAPSHOT --data-dir NEW"
              .formatted(path, MEMBER);
      case LOG_UNMOUNTED ->
          "%s has files of a server, but its log is missing in %s; nothing was changed: mount the log's disk, or copy the whole folder, or give up the writes after the newest snapshot with raftkv restore --from SNAPSHOT --data-dir NEW"
              .formatted(path, path.resolve(LOG));
      case RESTORE_INTERRUPTED ->
          "the restore of " + path + " was interrupted; run raftkv restore again";
      case IDENTITY_MISSING ->
          "%s has no %s, but raft.raft_dir holds the log of a node of a cluster; nothing was changed: put that file back, or move the log away to give up its writes"
              .formatted(path, MEMBER);
      case STANDALONE_LOG ->
          "%1$s holds the log of a standalone server; make it ready for a cluster with: raftkv migrate %1$s"
              .formatted(path);
      case NOT_EMPTY ->
          found.occupants().size() == 1 && any(found.snapshots(), SnapshotFolder::isSnapshot)
              ? "%s holds a snapshot already, as a restore leaves it (%s): start the server with it, or restore into a new folder"
                  .formatted(path, found.occupants().getFirst())
              : "%s is not empty: %s; nothing was changed: restore into a new folder"
                  .formatted(path, describe(found.occupants()));
      case OWN_DATA ->
          "%s holds data of RaftKV: %s; nothing was changed: convert into a new folder, or move everything but etcd's folder member away"
              .formatted(path, describe(found.ownData()));
      case DATA_IN_ROOT ->
          "both %s and %s hold data of RaftKV; move that folder away, or everything beside it"
              .formatted(path, nested.etcd().member());
    };
  }

  private static String ofEtcd(DataDirectory found, Path path) {
    String command = "raftkv convert --from-etcd " + path + " --data-dir " + path;
    String problem = "etcd has written to " + path + " since its conversion";
    if (!found.mark().isComplete() || found.newestSnapshot() == 0) {
      problem = path + " holds data of etcd";
    } else if (holds(found, Etcd.RESTORED)) {
      problem = "data of etcd were restored into " + path + " after its conversion";
    }
    return found.ownData().isEmpty()
        ? problem + "; stop etcd, and convert its data with: " + command
        : "%s, and RaftKV has data there, too; to continue with RaftKV's, move %s away; to continue with etcd's, move everything else away, and run: %s"
            .formatted(problem, new EtcdFiles(path).member(), command);
  }

  private static String ofMember(Path path, Purpose purpose) {
    String belongs = path + " belongs to a node of a cluster";
    return switch (purpose) {
      case MIGRATE ->
          belongs + " already: start it with raft.enabled, and without raft.bootstrap or with it";
      case DUMP -> belongs + ", whose log is not shown; give a file of its snapshots by --from";
      default ->
          "the data folder %s belongs to a node of a cluster: start it with raft.enabled=true, or turn it into a new cluster by raftkv recover --force-new-cluster"
              .formatted(IoErrors.absolute(path));
    };
  }

  /** Returns the names of a few files, and the number of the others. */
  private static String describe(List<String> files) {
    int more = files.size() - NAMED_MAX;
    return String.join(", ", files.subList(0, Math.min(NAMED_MAX, files.size())))
        + (more > 0 ? " and " + more + " more" : "")
        + (files.size() > 1 ? " lie there" : " lies there");
  }
}
