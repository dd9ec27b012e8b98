/** The status that nodes send each other every second, and what follows from it. */
@org.jspecify.annotations.NullMarked
package io.raftkv.adapters.raft.gossip;
