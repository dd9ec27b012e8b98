package io.raftkv.adapters.raft.options;

import java.net.InetAddress;
import javax.net.ssl.X509ExtendedKeyManager;
import javax.net.ssl.X509ExtendedTrustManager;
import org.jspecify.annotations.Nullable;

/**
 * The TLS settings between nodes, where each side proves its identity. Both managers are asked for
 * each new connection. To renew a certificate, let them return the new one: later connections use
 * it.
 *
 * @param keys the certificate and the key of this node
 * @param trust decides which certificates belong to nodes, both for incoming and for outgoing
 *     connections
 * @param byToken whether the node has only the Ed25519 keys of {@code raft.cluster_token}
 * @param allowsPlain whether the port also accepts plain connections, and a node is called without
 *     TLS if the handshake with it fails
 * @param source the address from which other nodes are called; null if the system chooses
 */
public record PeerTls(
    X509ExtendedKeyManager keys,
    X509ExtendedTrustManager trust,
    boolean byToken,
    boolean allowsPlain,
    @Nullable InetAddress source) {}
