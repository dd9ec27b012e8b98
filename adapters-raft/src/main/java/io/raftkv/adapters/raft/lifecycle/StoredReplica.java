package io.raftkv.adapters.raft.lifecycle;

import io.raftkv.adapters.raft.log.StoredLog;
import io.raftkv.adapters.raft.member.LocalIdentity;
import io.raftkv.adapters.raft.member.Member;
import io.raftkv.adapters.raft.options.RaftOptions;
import io.raftkv.application.port.log.SnapshotStore;
import io.raftkv.domain.hash.AppliedState;
import java.io.IOException;
import java.nio.file.AccessMode;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * All that {@link StartCheck} needs to know of a replica's files.
 *
 * @param log null if the data folder has no identity
 * @param foreignLogs the logs in the folder of a node without an identity
 * @param snapshot the state in the newest sound snapshot; null if there is none
 * @param skipped the newer snapshots, which are damaged; the newest first
 */
record StoredReplica(
    @Nullable StoredLog log,
    List<Path> foreignLogs,
    @Nullable AppliedState snapshot,
    List<SnapshotStore.Skipped> skipped) {

  /** Reads the folder of the log, and changes nothing. */
  static StoredReplica read(
      RaftOptions options,
      LocalIdentity identity,
      @Nullable AppliedState snapshot,
      List<SnapshotStore.Skipped> skipped)
      throws IOException {
    boolean exists = requireAccess(options.raftFolder());
    Member member = identity.member();
    if (member == null) {
      try (Stream<Path> entries = exists ? Files.list(options.raftFolder()) : Stream.empty()) {
        return new StoredReplica(
            null, entries.filter(StoredReplica::isGroupFolder).toList(), snapshot, skipped);
      }
    }
    Path log = options.logFolder(member.clusterId());
    var _ = requireAccess(log);
    long covered = snapshot == null ? -1 : snapshot.appliedIndex();
    return new StoredReplica(
        StoredLog.read(log, member, identity.expectsFlushMark(), covered),
        List.of(),
        snapshot,
        skipped);
  }

  /** Returns whether a folder exists. Fails if it is closed, since its files would seem lost. */
  private static boolean requireAccess(Path folder) throws IOException {
    try {
      folder.getFileSystem().provider().checkAccess(folder, AccessMode.READ, AccessMode.WRITE);
      return true;
    } catch (NoSuchFileException e) {
      return false;
    }
  }

  private static boolean isGroupFolder(Path folder) {
    return folder.getFileName().toString().matches("\\p{XDigit}+(-\\p{XDigit}+){4}");
  }
}
