package io.raftkv.bootstrap.node;

import io.raftkv.adapters.raft.OfflineRaftMember;
import io.raftkv.adapters.storage.cipher.DataKeys;
import io.raftkv.adapters.storage.codec.StorageBatchCodec;
import io.raftkv.adapters.storage.member.MemberSnapshots;
import io.raftkv.adapters.storage.offline.restore.WorkFolder;
import io.raftkv.application.shard.host.ReplicaFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;

/** The files of this node's shards. Each shard has a folder for snapshots and one for its log. */
record ShardFolders(Path dataFolder, Path raftFolder) implements ReplicaFiles {
  private static final String SHARDS = "shards";

  /** The suffix of a folder whose deletion has begun. */
  private static final String REMOVED = ".removed";

  Path data(long shard) {
    return dataFolder.resolve(SHARDS).resolve(Long.toString(shard));
  }

  Path log(long shard) {
    return raftFolder.resolve(SHARDS).resolve(Long.toString(shard));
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
    for (long shard : ids(dataFolder, REMOVED)) {
      delete(shard);
    }
    Set<Long> ids = ids(dataFolder, "");
    ids.addAll(ids(raftFolder, ""));
    return ids;
  }

  private static Set<Long> ids(Path parent, String suffix) {
    Set<Long> ids = new TreeSet<>();
    String[] names = parent.resolve(SHARDS).toFile().list();
    for (String name : names == null ? new String[0] : names) {
      if (name.matches("[1-9][0-9]{0,17}" + Pattern.quote(suffix))) {
        ids.add(Long.valueOf(name.replace(REMOVED, "")));
      }
    }
    return ids;
  }

  @Override
  public void delete(long shard) throws IOException {
    Path removed = data(shard).resolveSibling(shard + REMOVED);
    if (Files.exists(data(shard))) {
      WorkFolder.remove(removed);
      Files.move(data(shard), removed, StandardCopyOption.ATOMIC_MOVE);
    }
    WorkFolder.remove(log(shard));
    WorkFolder.remove(removed);
  }
}
