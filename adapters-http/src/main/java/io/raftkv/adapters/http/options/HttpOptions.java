package io.raftkv.adapters.http.options;

import io.raftkv.application.admission.ClusterTokens;
import io.raftkv.application.admission.MetricsAuth;
import io.raftkv.application.admission.ServerTls;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Settings and limits of the HTTP endpoint.
 *
 * @param host the name or address to bind; empty for all of the machine's addresses
 * @param port the port, or 0 for any free port
 * @param maxRequestBytes the longest request body
 * @param maxKeyBytes the longest key, decoded
 * @param maxConnections the most connections to serve; further clients get only health and metrics
 * @param readTimeout the longest time for a whole request to arrive
 * @param writeTimeout the longest time that a response may make no progress
 * @param version the product's version, for {@code GET /}
 * @param metricsEnabled whether {@code GET /metrics} exists
 * @param metricsAuth when {@code GET /metrics} needs credentials
 * @param clusterTokens the tokens of which a node must prove one to join the cluster, if there are
 *     any
 * @param standbyTokens the tokens with which the other site may do a standby's work
 * @param edge the settings for proxies and browsers
 * @param tls the settings of TLS, which then replaces plain HTTP; null for plain HTTP
 * @param etcdRequestBytes the longest request that this node takes from clients of etcd; 0 if it
 *     serves none
 */
public record HttpOptions(
    String host,
    int port,
    int maxRequestBytes,
    int maxKeyBytes,
    int maxConnections,
    Duration readTimeout,
    Duration writeTimeout,
    String version,
    boolean metricsEnabled,
    MetricsAuth metricsAuth,
    ClusterTokens clusterTokens,
    ClusterTokens standbyTokens,
    EdgeOptions edge,
    @Nullable ServerTls tls,
    int etcdRequestBytes) {
  /** Refuses limits that are not positive. */
  public HttpOptions {
    if (maxRequestBytes <= 0 || maxKeyBytes <= 0 || maxConnections <= 0) {
      throw new IllegalArgumentException("bounds of requests, keys and connections are positive");
    }
    if (!readTimeout.isPositive() || !writeTimeout.isPositive()) {
      throw new IllegalArgumentException("read and write timeouts are positive");
    }
  }

  /**
   * Returns the longest key that can be read or deleted. etcd's API writes longer ones than HTTP.
   */
  public int storedKeyBytesMax() {
    return Math.max(maxKeyBytes, etcdRequestBytes);
  }
}
