package io.raftkv.bootstrap.tools.folder;

import io.raftkv.adapters.raft.OfflineRaftMember;
import io.raftkv.adapters.storage.cipher.DataKeys;
import io.raftkv.adapters.storage.codec.StorageBatchCodec;
import io.raftkv.adapters.storage.directory.DataDirectory;
import io.raftkv.adapters.storage.directory.MemberFolder;
import io.raftkv.adapters.storage.member.MemberSnapshots;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The folders of one group of a stopped node: the first group's, or those of a shard. Each shard
 * has folders like those of a node, below {@code shards/}.
 *
 * @param shard the id of the shard; 0 for the first group
 * @param raft the folder of the Raft log
 * @param keys the keys of the node's files
 */
public record NodeFolders(long shard, Path data, Path raft, DataKeys keys) {

  /**
   * Returns the first group's folders in a data folder of kvstore or bin/etcd.
   *
   * @param raft null for the server's default
   */
  public static NodeFolders of(Path folder, @Nullable Path raft, DataKeys keys) {
    return new NodeFolders(
        0, MemberFolder.dataIn(folder), raft == null ? MemberFolder.raftIn(folder) : raft, keys);
  }

  /** Returns the folders of all shards beside this first group, in the order of their numbers. */
  List<NodeFolders> shards() throws IOException {
    return DataDirectory.shardsIn(data, "").stream()
        .map(
            id ->
                new NodeFolders(
                    id, DataDirectory.shard(data, id), DataDirectory.shard(raft, id), keys))
        .toList();
  }

  public OfflineRaftMember member() {
    return new OfflineRaftMember(
        MemberSnapshots.memberFile(data), raft, new StorageBatchCodec(), keys);
  }

  /** Returns the lines, indented below the name of the shard. */
  List<String> title(List<String> lines) {
    if (shard == 0) {
      return lines;
    }
    List<String> titled = new ArrayList<>(List.of("shard " + shard + ":"));
    lines.forEach(line -> titled.add("  " + line));
    return titled;
  }
}
