package io.raftkv.adapters.grpc.etcd.options;

import io.raftkv.adapters.grpc.server.GrpcOptions;
import io.raftkv.application.admission.ServerTls;
import io.raftkv.domain.key.Key;
import org.jspecify.annotations.Nullable;

/**
 * Settings of the port for etcd's API. The sizes of requests and keys are those of etcd.
 *
 * @param host the name or address to bind; empty for all of the machine's addresses
 * @param port the port, or 0 for any free port
 * @param maxConnections the most open connections; further ones are closed at once
 * @param tls the settings of TLS, or null for plain connections
 * @param hasMetrics whether {@code GET /metrics} exists, for everybody
 */
public record EtcdOptions(
    String host, int port, int maxConnections, @Nullable ServerTls tls, boolean hasMetrics) {
  /** The longest request, in bytes. */
  public static final int REQUEST_BYTES_MAX = 3 << 19;

  public GrpcOptions grpc() {
    return new GrpcOptions(host, port, REQUEST_BYTES_MAX, Key.MAX_BYTES, maxConnections, tls);
  }
}
