package io.raftkv.bootstrap.tools.folder;

import io.raftkv.adapters.raft.OfflineRaftMember;
import io.raftkv.adapters.storage.cipher.DataKeys;
import io.raftkv.adapters.storage.codec.StorageBatchCodec;
import io.raftkv.adapters.storage.member.MemberSnapshots;
import io.raftkv.application.port.log.OfflineMember;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** Opens a stopped cluster node from its folders, as an {@link OfflineMember}. */
final class StoppedNodes {
  private StoppedNodes() {}

  /**
   * Returns the node with this data folder.
   *
   * @param raftDir the folder of the Raft log; null for the server's default
   */
  static OfflineMember of(Path dataDir, @Nullable Path raftDir, DataKeys keys) {
    return new OfflineRaftMember(
        MemberSnapshots.memberFile(dataDir),
        raftDir == null ? dataDir.resolve("raft") : raftDir,
        new StorageBatchCodec(),
        keys);
  }
}
