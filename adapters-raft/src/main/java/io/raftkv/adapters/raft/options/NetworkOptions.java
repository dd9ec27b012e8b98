package io.raftkv.adapters.raft.options;

import org.jspecify.annotations.Nullable;

/**
 * The settings of a node's peer network.
 *
 * @param nodeId the name of the node, the same in all of its groups
 * @param version the version of this program, for the other nodes
 * @param address the address at which peers reach the node, {@code host:port}
 * @param bindHost the interface to listen on; empty for all
 * @param tls the TLS settings between nodes; null for unencrypted connections
 */
public record NetworkOptions(
    String nodeId,
    String version,
    String address,
    String bindHost,
    int port,
    @Nullable PeerTls tls) {}
