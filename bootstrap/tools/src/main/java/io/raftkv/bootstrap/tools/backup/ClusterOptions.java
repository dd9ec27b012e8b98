package io.raftkv.bootstrap.tools.backup;

import io.raftkv.adapters.storage.offline.restore.NewCluster;
import io.raftkv.bootstrap.config.MemberList;
import io.raftkv.bootstrap.tools.context.ToolException;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that name the cluster into which a backup with shards is restored. */
final class ClusterOptions {
  @Option(
      names = "--node-id",
      paramLabel = "ID",
      description = "restore only the shards of this node (its raft.node_id)")
  private String nodeId = "";

  @Option(
      names = "--initial-cluster",
      paramLabel = "LIST",
      description = "all nodes of the new cluster (their raft.initial_cluster); the same on each")
  private String members = "";

  @Option(
      names = "--replicas",
      paramLabel = "N",
      description = "deal the shards out anew, each to N nodes. Default: as in the backup")
  private @Nullable Integer replicas;

  /** Returns the cluster; null if none is named. */
  @Nullable NewCluster cluster() {
    if (nodeId.isEmpty() && members.isEmpty() && replicas == null) {
      return null;
    }
    if (nodeId.isEmpty() || members.isEmpty()) {
      throw usage("shards need both --node-id and --initial-cluster");
    }
    Map<String, String> nodes;
    try {
      nodes = MemberList.parse(members);
    } catch (IllegalArgumentException e) {
      throw usage("--initial-cluster must be " + e.getMessage());
    }
    if (!nodes.containsKey(nodeId)) {
      throw usage("--initial-cluster does not name the node " + nodeId);
    }
    if (replicas != null && (replicas < 1 || replicas > nodes.size())) {
      throw usage("--replicas must be from 1 to " + nodes.size());
    }
    return new NewCluster(nodeId, nodes, replicas == null ? 0 : replicas);
  }

  private static ToolException usage(String what) {
    return new ToolException(ToolException.USAGE, what + "; see raftkv restore --help");
  }
}
