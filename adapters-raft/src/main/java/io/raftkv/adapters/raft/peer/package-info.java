/** This node's port for other nodes, and its connections to them. All groups share both. */
@org.jspecify.annotations.NullMarked
package io.raftkv.adapters.raft.peer;
