package io.raftkv.adapters.storage.offline.restore;

import io.raftkv.domain.shard.Shard;
import io.raftkv.domain.shard.ShardMap;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The cluster into which a backup with shards is restored. Each node calculates the same placement.
 *
 * @param nodeId the node whose folder is restored
 * @param members the addresses of all nodes, by name
 * @param replicas the number of nodes for each shard; 0 for as many as the shard had
 */
public record NewCluster(String nodeId, Map<String, String> members, int replicas) {
  public NewCluster {
    members = Map.copyOf(members);
  }

  /**
   * Returns the nodes of a shard. If the cluster has all nodes of the shard map, the shards stay
   * where they were, since they fitted there. Otherwise they are dealt out in the order of their
   * keys.
   */
  Map<String, String> nodesOf(Shard shard, ShardMap map) {
    boolean stays =
        replicas == 0
            && map.live().stream()
                .allMatch(one -> members.keySet().containsAll(one.replicas().keySet()));
    Map<String, String> nodes = new TreeMap<>(members);
    if (stays) {
      nodes.keySet().retainAll(shard.replicas().keySet());
    } else {
      int count = Math.clamp(replicas == 0 ? shard.replicas().size() : replicas, 1, members.size());
      List<String> names = new ArrayList<>(nodes.keySet());
      Collections.rotate(names, -count * map.live().indexOf(shard));
      nodes.keySet().retainAll(names.subList(0, count));
    }
    return nodes;
  }
}
