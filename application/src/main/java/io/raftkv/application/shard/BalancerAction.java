package io.raftkv.application.shard;

import io.raftkv.domain.shard.ShardCommand;

/** A change that the cluster wants to make by itself. */
sealed interface BalancerAction {
  /** A step for the table, with a line for the log. */
  record Change(ShardBalancer.Kind kind, ShardCommand.MapCommand step, String text)
      implements BalancerAction {}

  /** A split whose border a replica has yet to find. */
  record SplitInHalf(long id, boolean byWrites, String reason) implements BalancerAction {}
}
