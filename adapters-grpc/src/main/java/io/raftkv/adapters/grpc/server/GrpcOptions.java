package io.raftkv.adapters.grpc.server;

import io.raftkv.application.admission.ServerTls;
import org.jspecify.annotations.Nullable;

/**
 * Settings and limits of a gRPC port.
 *
 * @param host the name or address to bind; empty for all of the machine's addresses
 * @param port the port, or 0 for any free port
 * @param maxRequestBytes the most bytes of a request's values; keys and framing may add 64 KiB
 * @param maxKeyBytes the longest key, in bytes
 * @param maxConnections the most open connections; further ones are closed at once
 * @param tls the settings of TLS, or null for plain connections
 */
public record GrpcOptions(
    String host,
    int port,
    int maxRequestBytes,
    int maxKeyBytes,
    int maxConnections,
    @Nullable ServerTls tls) {}
