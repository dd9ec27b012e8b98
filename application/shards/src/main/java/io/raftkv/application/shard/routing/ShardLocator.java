package io.raftkv.application.shard.routing;

import io.raftkv.application.api.Refusal;
import io.raftkv.application.group.Group;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.shard.Shard;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Finds the group of a shard: this node's replica if it can serve, and otherwise other nodes. */
public final class ShardLocator {
  private ShardLocator() {}

  /**
   * Returns the groups that may serve the keys of the shard, the most likely one first. While the
   * keys move, that can change at any moment.
   */
  static List<ShardHandle> candidates(@Nullable Shard shard, LocalReplicas groups) {
    if (shard == null) {
      return List.of(LocalShard.first(groups));
    }
    Stream<Long> ids =
        shard.isMoving() ? Stream.of(shard.source(), shard.target()) : Stream.of(shard.target());
    return ids.map(id -> byId(id, groups)).toList();
  }

  /** Returns the group with the id. No node will answer for a shard that does not exist. */
  public static ShardHandle byId(long id, LocalReplicas groups) {
    if (id == 0) {
      return LocalShard.first(groups);
    }
    Shard shard = groups.map().find(id);
    return ownGroup(
        shard != null
            ? shard
            : new Shard(id, KeyRange.ALL, Shard.Stage.ENDED, 0, 0, Map.of(), 0, false),
        groups);
  }

  /**
   * Returns the shard's own group. Other nodes are asked while the replica of this one is not
   * ready, or is about to leave.
   */
  public static ShardHandle ownGroup(Shard shard, LocalReplicas groups) {
    Group group = groups.of(shard.id());
    return group != null
            && isReady(group)
            && group.readGate().hasCaughtUp()
            && shard.replicas().containsKey(groups.shardClient().nodeId())
        ? new LocalShard(groups, shard.id(), group)
        : new RemoteShard(groups, shard);
  }

  /** Returns whether this node's replica is a working member of the group. */
  public static boolean takesPart(Group group) {
    Refusal unavailableReason = group.replication().log().unavailableReason();
    return group.store().isOpen()
        && (unavailableReason == null
            || unavailableReason == Refusal.NO_LEADER
            || unavailableReason == Refusal.DISK_FULL);
  }

  /** Returns whether the replica also knows by now that the group began without keys. */
  public static boolean isReady(Group group) {
    return takesPart(group) && !group.stateMachine().ownership().isUndivided();
  }
}
