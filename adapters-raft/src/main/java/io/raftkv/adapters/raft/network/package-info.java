/**
 * The peer network that all groups of a node share, as other modules see it, with the transport for
 * shard requests.
 */
@org.jspecify.annotations.NullMarked
package io.raftkv.adapters.raft.network;
