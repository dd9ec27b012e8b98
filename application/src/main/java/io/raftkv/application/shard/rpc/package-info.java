/** The requests and responses about shards between nodes, and the port that carries them. */
@org.jspecify.annotations.NullMarked
package io.raftkv.application.shard.rpc;
