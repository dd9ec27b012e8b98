package io.raftkv.bootstrap.tools.folder;

import io.raftkv.adapters.raft.OfflineRaftMember;
import io.raftkv.adapters.storage.cipher.DataKeys;
import io.raftkv.adapters.storage.codec.StorageBatchCodec;
import io.raftkv.adapters.storage.member.MemberSnapshots;
import io.raftkv.adapters.storage.offline.restore.MemberFolder;
import io.raftkv.application.port.log.OfflineMember;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The folders of one group of a stopped node: the first group's, or those of a shard. Each shard
 * has folders like those of a node, below {@code shards/}.
 *
 * @param shard the id of the shard; 0 for the first group
 * @param raft the folder of the Raft log
 * @param keys the keys of the node's files
 */
record NodeFolders(long shard, Path data, Path raft, DataKeys keys) {
  private static final String SHARDS = "shards";

  /**
   * Returns the first group's folders in a data folder of kvstore or bin/etcd.
   *
   * @param raft null for the server's default
   */
  static NodeFolders of(Path folder, @Nullable Path raft, DataKeys keys) {
    return new NodeFolders(
        0, MemberFolder.dataIn(folder), raft == null ? MemberFolder.raftIn(folder) : raft, keys);
  }

  /** Returns the folders of all shards beside this first group, in the order of their numbers. */
  List<NodeFolders> shards() throws IOException {
    Path shards = data.resolve(SHARDS);
    List<NodeFolders> found = new ArrayList<>();
    if (Files.isDirectory(shards)) {

      try (Stream<Path> folders = Files.list(shards)) {
        folders
            .map(folder -> String.valueOf(folder.getFileName()))
            .filter(id -> id.matches("[1-9][0-9]{0,17}"))
            .sorted((one, other) -> Long.compare(Long.parseLong(one), Long.parseLong(other)))
            .forEach(
                id ->
                    found.add(
                        new NodeFolders(
                            Long.parseLong(id),
                            shards.resolve(id),
                            raft.resolve(SHARDS).resolve(id),
                            keys)));
      }
    }
    return found;
  }

  OfflineMember member() {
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
