package io.raftkv.adapters.raft.options;

import java.net.InetSocketAddress;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The settings of a node's peer network.
 *
 * @param nodeId the name of the node, the same in all of its groups
 * @param version the version of this program, for the other nodes
 * @param address the address at which peers reach the node, {@code host:port}
 * @param listenAt the unresolved addresses to listen on; an empty host means all interfaces
 * @param tls the TLS settings between nodes; null for unencrypted connections
 * @param securitySettings the names of the security settings in force, for the other nodes
 */
public record NetworkOptions(
    String nodeId,
    String version,
    String address,
    List<InetSocketAddress> listenAt,
    @Nullable PeerTls tls,
    Supplier<List<String>> securitySettings,
    RaftMemory memory) {}
