package io.raftkv.bootstrap.node;

import io.raftkv.adapters.raft.OfflineRaftMember;
import io.raftkv.adapters.storage.cipher.DataKeys;
import io.raftkv.adapters.storage.codec.StorageBatchCodec;
import io.raftkv.adapters.storage.directory.DataDirectory;
import io.raftkv.adapters.storage.disk.NioFolder;
import io.raftkv.adapters.storage.member.InitialMembersFile;
import io.raftkv.adapters.storage.member.MemberSnapshots;
import io.raftkv.adapters.storage.offline.restore.WorkFolder;
import io.raftkv.application.shard.host.ReplicaFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/** The files of this node's shards. Each shard has a folder for snapshots and one for its log. */
public record ShardFolders(Path dataFolder, Path raftFolder) implements ReplicaFiles {

  /** The suffix of a folder whose deletion has begun. */
  private static final String REMOVED = ".removed";

  Path data(long shard) {
    return DataDirectory.shard(dataFolder, shard);
  }

  Path log(long shard) {
    return DataDirectory.shard(raftFolder, shard);
  }

  /** Returns the initial members of a restored shard. A member does without a damaged list. */
  Map<String, String> initialMembers(long shard) {
    try {
      return InitialMembersFile.of(data(shard));
    } catch (UncheckedIOException e) {
      if (hasMember(shard)) {
        return Map.of();
      }
      throw e;
    }
  }

  @Override
  public boolean hasMember(long shard) {
    return Files.exists(MemberSnapshots.memberFile(data(shard)));
  }

  @Override
  public boolean hasLostMembership(long shard) {
    OfflineRaftMember member =
        new OfflineRaftMember(
            MemberSnapshots.memberFile(data(shard)),
            log(shard),
            new StorageBatchCodec(),
            DataKeys.none());
    return member.hasLostMembership();
  }

  @Override
  public Set<Long> recover() throws IOException {
    for (long shard : DataDirectory.shardsIn(dataFolder, REMOVED)) {
      delete(shard);
    }
    Set<Long> ids = new TreeSet<>(DataDirectory.shardsIn(dataFolder, ""));
    ids.addAll(DataDirectory.shardsIn(raftFolder, ""));
    return ids;
  }

  @Override
  public void delete(long shard) throws IOException {
    Path removed = data(shard).resolveSibling(shard + REMOVED);
    if (!Files.notExists(data(shard))) {
      WorkFolder.remove(removed);
      NioFolder.move(data(shard), removed);
    }
    WorkFolder.remove(log(shard));
    WorkFolder.remove(removed);
  }
}
