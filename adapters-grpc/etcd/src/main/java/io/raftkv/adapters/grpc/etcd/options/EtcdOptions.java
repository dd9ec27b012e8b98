package io.raftkv.adapters.grpc.etcd.options;

import io.raftkv.application.admission.AdmissionControl;
import io.raftkv.application.admission.MetricsAuth;
import io.raftkv.application.admission.ServerTls;
import io.raftkv.application.admission.UseCases;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Settings of the ports for etcd's API.
 *
 * @param clientPorts the ports that serve the API; at least one
 * @param monitoringPorts the ports that serve only metrics and probes
 * @param maxConnections the most open connections of all client ports; further ones are closed at
 *     once
 * @param maxRequestBytes the longest request that writes
 * @param metricsAuth when the metrics need credentials. {@code GET /metrics} takes none, so it does
 *     not exist then
 */
public record EtcdOptions(
    List<Port> clientPorts,
    List<Port> monitoringPorts,
    int maxConnections,
    int maxRequestBytes,
    MetricsAuth metricsAuth,
    Behavior behavior,
    Grpc grpc,
    Http http) {
  /** The longest request by default, in bytes. */
  public static final int REQUEST_BYTES_MAX = 3 << 19;

  private static final int EXCESS_BYTES = 1 << 19;

  /**
   * The settings of the services.
   *
   * @param maxTxnOperations the most comparisons of a transaction, and the most operations in each
   *     branch
   * @param progressInterval the time without events after which a watch that asks for it gets a
   *     notification
   * @param certificateLogins whether the name in a client's certificate logs that user in
   * @param servesAllMachines whether other machines are served even without access control, as etcd
   *     serves them
   */
  public record Behavior(
      int maxTxnOperations,
      int maxLearners,
      boolean isReconfigStrict,
      Duration progressInterval,
      boolean certificateLogins,
      boolean renewsTokens,
      boolean servesAllMachines) {
    /** Returns the node's admission control as it applies to these ports. */
    public AdmissionControl admissionControl(UseCases useCases) {
      return servesAllMachines
          ? useCases.admissionControl().forAllMachines()
          : useCases.admissionControl();
    }
  }

  /**
   * The limits of a gRPC connection.
   *
   * @param pingsLeastApart the least time between two pings of a client
   * @param keepalive the idle time after which the server pings a client
   */
  public record Grpc(
      int maxStreams, Duration pingsLeastApart, Duration keepalive, Duration keepaliveTimeout) {}

  /**
   * The rules for HTTP on the ports for clients. In a list, {@code *} stands for all.
   *
   * @param hasGateway whether the API is served as JSON
   * @param origins the origins of the web pages that may send requests
   * @param hosts the names by which a client without TLS may call the server
   */
  public record Http(boolean hasGateway, List<String> origins, List<String> hosts) {}

  /** The protocols that a port for clients serves. */
  public enum Protocols {
    ALL,
    GRPC,
    HTTP
  }

  /**
   * One port.
   *
   * @param host the name or address to bind; empty for all of the machine's addresses
   * @param number the port, or 0 for any free port
   * @param socket the path of a Unix socket in place of host and number; empty for TCP
   * @param tls the settings of TLS, or null for only plain connections
   * @param allowsPlain whether the port serves plain connections, whatever those settings say
   */
  public record Port(
      String host,
      int number,
      String socket,
      @Nullable ServerTls tls,
      boolean allowsPlain,
      Protocols protocols) {}

  /** Returns the longest message that is read. A write a little too long thus gets etcd's error. */
  public int maxMessageBytes() {
    return maxRequestBytes + EXCESS_BYTES;
  }
}
