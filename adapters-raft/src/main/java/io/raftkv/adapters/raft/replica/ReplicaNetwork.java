package io.raftkv.adapters.raft.replica;

import io.raftkv.adapters.raft.peer.PeerChannels;
import io.raftkv.adapters.raft.rpc.PeerGroups;

/**
 * The parts of the peer network through which a replica sends and receives Raft's messages.
 *
 * @param address the address at which peers reach this node
 * @param group the name of the replica's group
 * @param groups the groups of this node; Raft's messages reach the replica through them
 */
public record ReplicaNetwork(
    String address, String group, PeerGroups groups, PeerChannels connections) {}
