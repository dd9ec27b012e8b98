/**
 * This node's peer port, its channels to other nodes, and a group's calls over them. Calls use the
 * framed protocol of {@code link}. All groups share the port and the channels.
 */
@org.jspecify.annotations.NullMarked
package io.raftkv.adapters.raft.peer;
