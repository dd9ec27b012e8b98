/** The encoding of the questions about shards and their answers. */
@org.jspecify.annotations.NullMarked
package io.raftkv.adapters.raft.visit;
