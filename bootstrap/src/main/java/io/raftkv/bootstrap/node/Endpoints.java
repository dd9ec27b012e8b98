package io.raftkv.bootstrap.node;

import dagger.Lazy;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.raftkv.adapters.grpc.GrpcEndpoint;
import io.raftkv.adapters.grpc.LocalEndpoint;
import io.raftkv.adapters.grpc.etcd.EtcdEndpoint;
import io.raftkv.adapters.grpc.etcd.options.EtcdOptions;
import io.raftkv.adapters.grpc.server.GrpcOptions;
import io.raftkv.adapters.http.HttpEndpoint;
import io.raftkv.adapters.http.options.HttpOptions;
import io.raftkv.application.admission.UseCases;
import io.raftkv.bootstrap.config.Configuration;
import io.raftkv.bootstrap.config.ConnectionBudget;
import io.raftkv.bootstrap.config.HostPort;
import io.raftkv.bootstrap.config.Settings;
import io.raftkv.bootstrap.limits.ConnectionMonitor;
import io.raftkv.bootstrap.metrics.EtcdMeters;
import io.raftkv.bootstrap.metrics.GrpcMeters;
import io.raftkv.bootstrap.metrics.HttpMeters;
import io.raftkv.bootstrap.startup.StartupErrors;
import io.raftkv.bootstrap.tls.Revocations;
import io.raftkv.protocol.local.LocalTransport;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;
import org.jspecify.annotations.Nullable;

/**
 * The endpoints for clients: HTTP, gRPC, etcd's API and calls within the process, each if enabled.
 * Opened once, then closed once.
 */
@Singleton
final class Endpoints {
  private static final Logger LOG = LogManager.getLogger(Endpoints.class);

  // The addresses are known only once the SecurityGuard has read the data folder.
  private final Lazy<Optional<HttpOptions>> httpOptions;
  private final Lazy<Optional<GrpcOptions>> grpcOptions;
  private final Lazy<Optional<EtcdOptions>> etcdOptions;
  private final UseCases useCases;
  private final PrometheusMeterRegistry prometheus;
  private final EtcdMeters etcdMeters;
  private final NodeState status;
  private final ConnectionBudget connectionBudget;
  private final ConnectionMonitor connections;
  private final Configuration configuration;
  private final Peers peers;
  private volatile @Nullable LocalEndpoint local;
  private @Nullable HttpEndpoint http;
  private @Nullable GrpcEndpoint grpc;
  private @Nullable EtcdEndpoint etcd;

  @Inject
  Endpoints(
      Lazy<Optional<HttpOptions>> httpOptions,
      Lazy<Optional<GrpcOptions>> grpcOptions,
      Lazy<Optional<EtcdOptions>> etcdOptions,
      UseCases useCases,
      NodeState status,
      PrometheusMeterRegistry prometheus,
      EtcdMeters etcdMeters,
      ConnectionBudget connectionBudget,
      ConnectionMonitor connections,
      Configuration configuration,
      Peers peers) {
    this.configuration = configuration;
    this.peers = peers;
    this.httpOptions = httpOptions;
    this.grpcOptions = grpcOptions;
    this.etcdOptions = etcdOptions;
    this.useCases = useCases;
    this.prometheus = prometheus;
    this.etcdMeters = etcdMeters;
    this.status = status;
    this.connectionBudget = connectionBudget;
    this.connections = connections;
  }

  /**
   * Opens the endpoints.
   *
   * @return one line that says why they cannot listen; null if they do
   */
  @Nullable String open() {
    Executor scans = useCases.admissionControl().scheduler().scans();
    try {
      if (httpOptions.get().isPresent()) {
        http =
            HttpEndpoint.start(
                httpOptions.get().get(), useCases, prometheus::scrape, new HttpMeters(prometheus));
        status.listening(http.address().getPort());
        connections.add("http", http.connections());
      }
    } catch (IOException e) {
      return StartupErrors.listening(e, "choose another --server.http-addr");
    }
    try {
      if (grpcOptions.get().isPresent()) {
        grpc =
            GrpcEndpoint.start(
                grpcOptions.get().get(), useCases, new GrpcMeters(prometheus), scans);
        status.listeningForGrpc(grpc.address().getPort());
        connections.add("grpc", grpc.connections());
      }
    } catch (IOException e) {
      return StartupErrors.listening(
          e, "choose another --server.grpc-addr, or disable gRPC by --server.enable-grpc=false");
    }
    try {
      if (etcdOptions.get().isPresent()) {
        for (String socket : etcdSockets()) {
          StaleSocket.remove(Path.of(socket));
        }
        etcd =
            EtcdEndpoint.start(
                etcdOptions.get().get(),
                useCases,
                etcdMeters.calls(new GrpcMeters(prometheus)),
                etcdMeters::scrape,
                scans);
        boolean hasTcp =
            etcdOptions.get().get().clientPorts().stream()
                .anyMatch(port -> port.socket().isEmpty());
        status.listeningForEtcd(hasTcp ? etcd.address().getPort() : 0);
        connections.add("etcd", etcd.connections());
      }
    } catch (IOException e) {
      return StartupErrors.listening(
          e, "change it in --etcd.addr, --etcd.listen-urls or --etcd.metrics-urls");
    }
    peers.serveJoins(useCases);
    if (connectionBudget.shortage() != null && (http != null || grpc != null || etcd != null)) {
      LOG.warn("{}; raise the limit of open files (ulimit -n)", connectionBudget.shortage());
    }
    return null;
  }

  /** Opens the endpoint for the program in whose process the node runs. */
  LocalTransport openLocal() {
    LocalEndpoint opened =
        new LocalEndpoint(
            Math.toIntExact(configuration.value(Settings.MAX_REQUEST_SIZE)),
            Math.toIntExact(configuration.value(Settings.MAX_KEY_SIZE)),
            useCases,
            new GrpcMeters(prometheus),
            useCases.admissionControl().scheduler().scans());
    local = opened;
    return opened.transport();
  }

  /** Returns the addresses on which the endpoints listen, for the log. */
  String addresses() {
    return "http="
        + (http == null ? "none" : HostPort.of(http.address()))
        + " grpc="
        + (grpc == null ? "none" : HostPort.of(grpc.address()))
        + (etcd == null ? "" : " etcd=" + joined(etcd.addresses()));
  }

  private String joined(List<InetSocketAddress> addresses) {
    return Stream.concat(
            addresses.stream().map(bound -> HostPort.of(bound).toString()),
            etcdSockets().stream().map(path -> "unix://" + path))
        .collect(Collectors.joining(","));
  }

  private List<String> etcdSockets() {
    EtcdOptions options = etcdOptions.get().orElseThrow();
    return Stream.concat(options.clientPorts().stream(), options.monitoringPorts().stream())
        .map(EtcdOptions.Port::socket)
        .filter(path -> !path.isEmpty())
        .toList();
  }

  /** Checks the number of connections, and updates the status of gRPC's health service. */
  void tick() {
    connections.tick();
    if (grpc != null) {
      grpc.tick();
    }
    if (etcd != null) {
      etcd.tick();
    }
  }

  /** Closes the connections of clients whose certificates are revoked. */
  void closeRevoked(Revocations revocations) {
    connections.closeRevoked(revocations);
  }

  /** Tells clients to use another node. Requests on open connections are still served. */
  void leave() {
    LocalEndpoint own = local;
    if (own != null) {
      own.drain();
    }
    if (grpc != null) {
      grpc.drain();
    }
    if (etcd != null) {
      etcd.drain();
    }
    if (http != null) {
      http.leave();
    }
  }

  /** Closes all ports and connections at once. {@link #close} must follow, and ends the threads. */
  void abort() throws InterruptedException {
    if (grpc != null) {
      grpc.abort();
    }
    if (etcd != null) {
      etcd.abort();
    }
    if (http != null) {
      http.abort();
    }
  }

  /**
   * Closes the endpoints for new requests, and waits for those under way. Blocks.
   *
   * @return whether all requests ended within the time
   */
  boolean close(Duration grace) throws InterruptedException {
    long end = System.nanoTime() + grace.toNanos();
    leave();
    boolean ended = http == null || http.stop(grace);
    if (grpc != null) {
      ended &= grpc.stop(Duration.ofNanos(Math.max(0, end - System.nanoTime())));
    }
    if (etcd != null) {
      ended &= etcd.stop(Duration.ofNanos(Math.max(0, end - System.nanoTime())));
    }
    LocalEndpoint own = local;
    if (own != null) {
      ended &= own.stop(Duration.ofNanos(Math.max(0, end - System.nanoTime())));
    }
    return ended;
  }
}
