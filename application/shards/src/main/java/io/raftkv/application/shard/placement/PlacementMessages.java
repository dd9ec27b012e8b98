package io.raftkv.application.shard.placement;

import io.raftkv.application.shard.placement.ClusterView.Node;
import io.raftkv.domain.shard.Shard;
import java.util.Locale;

/** The messages that tell an operator why a replica cannot go to a node, and what to do. */
record PlacementMessages(ClusterView view) {
  String wrongNodes(Shard shard) {
    return isOnAllNodes(shard)
        ? noFurtherNode(shard)
        : "shard "
            + shard.id()
            + " is on "
            + String.join(", ", shard.replicas().keySet())
            + "; move it from one of these nodes to another node";
  }

  String nowhere(Shard shard) {
    return isOnAllNodes(shard)
        ? noFurtherNode(shard)
        : "no other node answers and has room for shard "
            + shard.id()
            + "; add a node, or lower shards.replicas";
  }

  String noRoom(Node node, Shard shard, long usedBytes) {
    return String.format(
        Locale.ROOT,
        "%s has no room for the %d bytes of shard %d: it uses %d of %d; move other shards away from it first",
        node.id(),
        view.group(shard.id()).bytes(),
        shard.id(),
        usedBytes,
        node.quotaBytes());
  }

  private boolean isOnAllNodes(Shard shard) {
    return view.nodes().stream().allMatch(node -> shard.replicas().containsKey(node.id()));
  }

  private String noFurtherNode(Shard shard) {
    int nodes = view.nodes().size();
    return "shard "
        + shard.id()
        + " is on every node of the cluster ("
        + String.join(", ", view.nodes().stream().map(Node::id).toList())
        + "), and there is no "
        + (nodes == 3 ? "fourth" : "other")
        + " node to move a replica to; add a node first"
        + (nodes > 1 ? ", or lower shards.replicas to keep fewer copies" : "");
  }
}
