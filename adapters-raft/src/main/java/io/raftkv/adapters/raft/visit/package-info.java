/** How the questions about shards and their answers travel between nodes. */
package io.raftkv.adapters.raft.visit;
