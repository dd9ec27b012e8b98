/** The encoding of requests and responses about shards. */
@org.jspecify.annotations.NullMarked
package io.raftkv.adapters.raft.wire;
