package io.raftkv.application.shard.placement;

import io.raftkv.domain.shard.ShardCommand;

/** A split, merge or change of replicas that the balancer wants to make. */
public sealed interface BalancerAction {
  /** A kind of change that the cluster makes by itself. */
  enum Kind {
    /** A large or busy group is split. */
    SPLIT,
    /** A large or busy group could not be split. */
    SPLIT_FAILED,
    /** Two small neighbours merge. */
    MERGE,
    /** The group of a shard that has ended is removed. */
    REMOVE,
    /** A replica is replaced, added or dropped. */
    REPAIR,
    /** A replica moves to even out nodes or zones. */
    BALANCE,
    /** A leadership passes to a node that leads less load or fewer groups. */
    LEADER
  }

  /** A command for the shard map, with a line for the log. */
  record Change(Kind kind, ShardCommand.MapCommand command, String text)
      implements BalancerAction {}

  /** A split whose split key a replica has yet to find. */
  record SplitInHalf(long id, boolean byWrites, String reason) implements BalancerAction {}
}
