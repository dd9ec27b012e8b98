/**
 * The gRPC transport, for nodes of version 0.1.0 during an upgrade. Only PeerChannels and
 * PeerEndpoint use it.
 */
@org.jspecify.annotations.NullMarked
package io.raftkv.adapters.raft.peer.legacy;
