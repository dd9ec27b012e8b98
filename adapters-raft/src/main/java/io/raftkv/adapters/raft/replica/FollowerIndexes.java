package io.raftkv.adapters.raft.replica;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.ratis.proto.RaftProtos.ServerRpcProto;
import org.apache.ratis.server.DivisionInfo;

/** Finds how far the log of each follower is known to match the leader's log. */
final class FollowerIndexes {
  private FollowerIndexes() {}

  /** Returns the last matching entry by follower; empty if the node does not lead. */
  static Map<String, Long> of(DivisionInfo info) {
    if (!info.isLeader()) {
      return Map.of();
    }
    // Ratis returns names and indexes separately, in the same order. If the members change between
    // the two calls, an index would be given to the wrong follower.
    List<String> names = names(info);
    long[] indexes = info.getFollowerMatchIndices();
    if (indexes == null || indexes.length != names.size() || !names.equals(names(info))) {
      return Map.of();
    }
    Map<String, Long> byName = new HashMap<>();
    for (int i = 0; i < indexes.length; i++) {
      byName.put(names.get(i), indexes[i]);
    }
    return byName;
  }

  private static List<String> names(DivisionInfo info) {
    return info.getRoleInfoProto().getLeaderInfo().getFollowerInfoList().stream()
        .map(ServerRpcProto::getId)
        .map(peer -> peer.getId().toStringUtf8())
        .toList();
  }
}
