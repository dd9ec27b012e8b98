/** The decisions on splits, merges and replicas, as functions of a view of the cluster. */
@org.jspecify.annotations.NullMarked
package io.raftkv.application.shard.placement;
