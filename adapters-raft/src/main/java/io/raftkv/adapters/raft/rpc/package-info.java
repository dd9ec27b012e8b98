/**
 * The two ends of a call between nodes: the channel to a node, and the groups that serve its calls.
 */
@org.jspecify.annotations.NullMarked
package io.raftkv.adapters.raft.rpc;
