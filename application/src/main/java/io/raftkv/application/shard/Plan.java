package io.raftkv.application.shard;

import io.raftkv.domain.shard.ShardStep;

/** A change that the cluster wants to make by itself. */
sealed interface Plan {
  /** A step for the table, with a line for the log. */
  record Change(ShardPlanner.Kind kind, ShardStep.ForTable step, String text) implements Plan {}

  /** A split whose border a replica has yet to find. */
  record Halving(long id, boolean byWrites, String reason) implements Plan {}
}
