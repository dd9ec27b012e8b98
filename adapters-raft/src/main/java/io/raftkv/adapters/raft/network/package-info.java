/** The node's port and its connections to other nodes, which all its groups share. */
@org.jspecify.annotations.NullMarked
package io.raftkv.adapters.raft.network;
