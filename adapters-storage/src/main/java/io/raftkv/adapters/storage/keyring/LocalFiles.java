package io.raftkv.adapters.storage.keyring;

import io.raftkv.adapters.storage.cipher.DataKeys;
import io.raftkv.adapters.storage.directory.DataDirectory;
import io.raftkv.adapters.storage.directory.Plan;
import io.raftkv.adapters.storage.directory.Purpose;
import io.raftkv.adapters.storage.disk.Folder;
import io.raftkv.adapters.storage.disk.NioFolder;
import io.raftkv.adapters.storage.member.TemporarySnapshots;
import io.raftkv.adapters.storage.recovery.RecoveryTarget;
import io.raftkv.adapters.storage.recovery.StartPreview;
import io.raftkv.adapters.storage.snapshot.SnapshotFolder;
import io.raftkv.adapters.storage.snapshot.SnapshotHeader;
import io.raftkv.application.port.UnreadableBytesException;
import io.raftkv.application.port.log.OfflineMember;
import io.raftkv.domain.hash.AppliedState;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The {@link NodeFiles} on the machine's file system. */
record LocalFiles(Path dataFolder, @Nullable String nodeId, FolderEncryption.RaftLogs raftLogs)
    implements NodeFiles {
  @Override
  public String describe() {
    return dataFolder.toString();
  }

  @Override
  public boolean isMember() {
    return nodeId != null;
  }

  @Override
  public boolean hasKeyring() {
    return Files.isDirectory(dataFolder.resolve(DataDirectory.KEYRING));
  }

  @Override
  public Folder keyring() throws IOException {
    return NioFolder.at(dataFolder.resolve(DataDirectory.KEYRING));
  }

  @Override
  public @Nullable Closeable lock() throws IOException {
    return NioFolder.at(dataFolder.resolve(DataDirectory.LOG)).tryLock(DataDirectory.LOCK);
  }

  @Override
  public @Nullable String startRejectionReason(DataKeys keys)
      throws IOException, UnreadableBytesException {
    OfflineMember.Identity identity = raftLogs.of(Path.of(""), keys).identity();
    if (identity != null && !identity.nodeId().equals(nodeId)) {
      return dataFolder
          + " belongs to the node "
          + identity.nodeId()
          + "; start it with that raft.node_id, or with another storage.data_dir";
    }
    DataDirectory found = DataDirectory.read(dataFolder);
    String reason = nodeId == null ? null : Plan.of(found, Purpose.OPEN_REPLICA).rejectionReason();
    for (Path group : groups()) {
      String ofGroup = rejectionReason(group, keys);
      if (reason == null && group.equals(dataFolder)) { // the node starts without a damaged shard
        reason = ofGroup;
      }
    }
    return reason;
  }

  private @Nullable String rejectionReason(Path group, DataKeys keys)
      throws IOException, UnreadableBytesException {
    OfflineMember member = raftLogs.of(dataFolder.relativize(group), keys);
    SnapshotFolder snapshots =
        new SnapshotFolder(NioFolder.at(group.resolve(DataDirectory.SNAPSHOTS), keys));
    try {
      if (member.identity() != null) {
        String reason = StartPreview.ofMember(member, snapshots);
        // A rewrite also needs the segments that a snapshot has replaced, and their keys.
        if (member.read(-1, _ -> {}) instanceof OfflineMember.Log.Damaged(String what)
            && reason == null) {
          reason = what;
        }
        return reason == null
            ? null
            : reason
                + "; nothing was changed: bring the files back, "
                + (member.hasPeers()
                    ? "let the node repair itself with its former encryption settings, "
                    : "")
                + "replace this node, or restore a backup";
      }
      return Plan.of(DataDirectory.read(group), Purpose.VERIFY_ALONE) instanceof Plan.Refused no
          ? no.reason()
          : StartPreview.ofStandalone(
              NioFolder.at(group.resolve(DataDirectory.LOG), keys), snapshots);
    } catch (IOException e) {
      if (group.equals(dataFolder)) {
        throw e;
      }
      return group + " cannot be read: " + e.getMessage();
    }
  }

  @Override
  public @Nullable AppliedState snapshot(DataKeys keys)
      throws IOException, UnreadableBytesException {
    if (nodeId == null) {
      return null;
    }
    RecoveryTarget verifying = SnapshotFolder::verify;
    SnapshotHeader header =
        verifying.loadNewest(
            new SnapshotFolder(NioFolder.at(dataFolder.resolve(DataDirectory.SNAPSHOTS), keys)),
            new ArrayList<>());
    return header == null ? null : header.view();
  }

  @Override
  public List<String> rewrite(DataKeys keys) throws IOException, UnreadableBytesException {
    TemporarySnapshots.removeLeftovers(dataFolder);
    List<String> left = new ArrayList<>();
    for (Path group : groups()) {
      String refused = group.equals(dataFolder) ? null : rejectionReason(group, keys);
      if (refused != null) {
        left.add(refused);
        continue;
      }
      left.addAll(
          GroupRewrite.run(
              NioFolder.at(group.resolve(DataDirectory.LOG), keys),
              NioFolder.at(group.resolve(DataDirectory.SNAPSHOTS), keys)));
      left.addAll(raftLogs.of(dataFolder.relativize(group), keys).rewriteLog());
    }
    return left;
  }

  /** Returns the folder of the first group, and those of the shards. */
  private List<Path> groups() throws IOException {
    List<Path> groups = new ArrayList<>(List.of(dataFolder));
    for (long id : DataDirectory.shardsIn(dataFolder, "")) {
      groups.add(DataDirectory.shard(dataFolder, id));
    }
    return groups;
  }
}
