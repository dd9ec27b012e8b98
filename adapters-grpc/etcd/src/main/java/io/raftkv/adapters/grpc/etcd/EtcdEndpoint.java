package io.raftkv.adapters.grpc.etcd;

import io.grpc.BindableService;
import io.grpc.netty.shaded.io.grpc.netty.InternalProtocolNegotiator.ProtocolNegotiator;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.netty.shaded.io.netty.channel.ChannelPipeline;
import io.raftkv.adapters.grpc.etcd.admin.EtcdClusterService;
import io.raftkv.adapters.grpc.etcd.admin.EtcdMaintenanceService;
import io.raftkv.adapters.grpc.etcd.admin.FullScan;
import io.raftkv.adapters.grpc.etcd.auth.EtcdAuthService;
import io.raftkv.adapters.grpc.etcd.call.BoundedWait;
import io.raftkv.adapters.grpc.etcd.call.EtcdAuthInterceptor;
import io.raftkv.adapters.grpc.etcd.call.EtcdErrors;
import io.raftkv.adapters.grpc.etcd.call.EtcdMethodRules;
import io.raftkv.adapters.grpc.etcd.call.EtcdVersion;
import io.raftkv.adapters.grpc.etcd.call.ResponseHeaders;
import io.raftkv.adapters.grpc.etcd.call.StartWait;
import io.raftkv.adapters.grpc.etcd.gateway.JsonConnection;
import io.raftkv.adapters.grpc.etcd.gateway.JsonServer;
import io.raftkv.adapters.grpc.etcd.gateway.ProtocolSwitch;
import io.raftkv.adapters.grpc.etcd.health.GrpcHealth;
import io.raftkv.adapters.grpc.etcd.kv.EtcdKvService;
import io.raftkv.adapters.grpc.etcd.kv.RangeReads;
import io.raftkv.adapters.grpc.etcd.lease.EtcdElectionService;
import io.raftkv.adapters.grpc.etcd.lease.EtcdLeaseService;
import io.raftkv.adapters.grpc.etcd.lease.EtcdLockService;
import io.raftkv.adapters.grpc.etcd.options.EtcdOptions;
import io.raftkv.adapters.grpc.etcd.watch.EtcdWatchService;
import io.raftkv.adapters.grpc.server.GrpcObserver;
import io.raftkv.adapters.grpc.server.GrpcServer;
import io.raftkv.adapters.grpc.server.GrpcTlsDetection;
import io.raftkv.adapters.grpc.server.ReloadingSslContext;
import io.raftkv.application.admission.ConnectionLimit;
import io.raftkv.application.admission.ServerTls;
import io.raftkv.application.admission.UseCases;
import io.raftkv.application.port.Scheduler;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The server for clients of etcd: gRPC, and JSON over HTTP/1.1, on the same ports. It is started
 * and stopped once; {@link #tick} is for one thread at a time.
 */
public final class EtcdEndpoint {

  /** The version of etcd that the server reports. */
  public static final String VERSION = EtcdVersion.SERVER;

  /** The time without a leader in which streams that need one wait. */
  private static final Duration LEADER_WAIT = Duration.ofSeconds(2);

  private final GrpcServer server;
  private final BoundedWait leader;
  private final EtcdWatchService watches;
  private final GrpcHealth health;

  private EtcdEndpoint(
      GrpcServer server, EtcdWatchService watches, BoundedWait leader, GrpcHealth health) {
    this.health = health;
    this.leader = leader;
    this.server = server;
    this.watches = watches;
  }

  /**
   * Starts to listen.
   *
   * @param metrics returns the node's counts and times for {@code /metrics}, in Prometheus' text
   *     format
   * @param scans runs work that takes long, so that other calls of the connection need not wait
   * @throws IOException if an address cannot be bound
   */
  public static EtcdEndpoint start(
      EtcdOptions options,
      UseCases useCases,
      GrpcObserver observer,
      Supplier<String> metrics,
      Executor scans)
      throws IOException {
    Scheduler scheduler = useCases.admissionControl().scheduler();
    ResponseHeaders responseHeaders =
        new ResponseHeaders(useCases.cluster(), useCases.node(), scheduler);
    EtcdWatchService watches =
        new EtcdWatchService(
            responseHeaders,
            useCases.cluster(),
            System::nanoTime,
            options.behavior().progressInterval());

    BoundedWait leader =
        new BoundedWait(
            () -> useCases.cluster().leadership().leaderId() != null, LEADER_WAIT, scheduler);
    GrpcHealth health =
        new GrpcHealth(
            useCases,
            new EtcdAuthInterceptor(
                options.behavior().admissionControl(useCases),
                leader,
                useCases.node(),
                options.behavior().certificateLogins()));
    List<BindableService> services = new ArrayList<>(List.of(watches, health.service()));
    services.addAll(services(options, useCases, responseHeaders, scans));
    GrpcServer.Api api =
        new GrpcServer.Api(
            "raftkv-etcd",
            EtcdMethodRules.TABLE,
            options.maxMessageBytes(),
            why -> EtcdErrors.of(why).asRuntimeException(),
            services,
            List.of(health));
    GrpcServer server =
        new GrpcServer(
            api,
            ports(options, useCases, metrics, scans),
            options.maxConnections(),
            useCases,
            observer);
    server.start();
    return new EtcdEndpoint(server, watches, leader, health);
  }

  private static List<BindableService> services(
      EtcdOptions options, UseCases useCases, ResponseHeaders responseHeaders, Executor scans) {
    RangeReads reads =
        new RangeReads(
            responseHeaders,
            scans,
            useCases.responseBudget(),
            useCases.admissionControl()::hasShards,
            useCases.node()::statistics);
    FullScan fullScan =
        new FullScan(responseHeaders, useCases, scans, useCases.admissionControl().scheduler());
    return List.of(
        new EtcdKvService(responseHeaders, reads, options),
        new EtcdLeaseService(responseHeaders),
        new EtcdClusterService(responseHeaders, useCases.cluster(), options.behavior()),
        new EtcdMaintenanceService(responseHeaders, useCases, fullScan),
        new EtcdLockService(responseHeaders, options.maxRequestBytes()),
        new EtcdElectionService(responseHeaders, reads, options.maxRequestBytes()),
        new EtcdAuthService(responseHeaders, useCases, options.behavior().renewsTokens()));
  }

  private static List<GrpcServer.Port> ports(
      EtcdOptions options, UseCases useCases, Supplier<String> metrics, Executor scans) {
    CompletableFuture<?> ready =
        StartWait.begin(
            () -> useCases.node().status().notReady(), useCases.admissionControl().scheduler());
    List<GrpcServer.Port> ports = new ArrayList<>();
    for (EtcdOptions.Port port : options.clientPorts()) {
      ports.add(
          new GrpcServer.Port(
              port.host(),
              port.number(),
              port.socket(),
              false,
              (builder, services) ->
                  configure(
                      limited(builder, options),
                      port,
                      new JsonServer(services, useCases, options, metrics, scans),
                      port.protocols() == EtcdOptions.Protocols.HTTP ? null : ready)));
    }
    for (EtcdOptions.Port port : options.monitoringPorts()) {
      ports.add(
          new GrpcServer.Port(
              port.host(),
              port.number(),
              port.socket(),
              true,
              (builder, _) ->
                  configure(
                      builder,
                      port,
                      new JsonServer(List.of(), useCases, options, metrics, scans),
                      null)));
    }
    return ports;
  }

  private static NettyServerBuilder limited(NettyServerBuilder builder, EtcdOptions options) {
    EtcdOptions.Grpc grpc = options.grpc();
    return builder
        .maxConcurrentCallsPerConnection(grpc.maxStreams())
        .permitKeepAliveTime(grpc.pingsLeastApart().toMillis(), TimeUnit.MILLISECONDS)
        .keepAliveTime(grpc.keepalive().toMillis(), TimeUnit.MILLISECONDS)
        .keepAliveTimeout(grpc.keepaliveTimeout().toMillis(), TimeUnit.MILLISECONDS);
  }

  /**
   * Sets the protocols of a port.
   *
   * @param ready completes when gRPC may greet its clients; null for a port without gRPC
   */
  private static void configure(
      NettyServerBuilder builder,
      EtcdOptions.Port port,
      JsonServer json,
      @Nullable CompletableFuture<?> ready) {
    Consumer<ChannelPipeline> http1 =
        pipeline -> {
          if (port.protocols() == EtcdOptions.Protocols.GRPC) {
            var _ = pipeline.close();
          } else {
            JsonConnection.addTo(pipeline, json);
          }
        };
    ProtocolNegotiator negotiator = new ProtocolSwitch(null, http1, ready);
    ServerTls tls = port.tls();
    if (tls != null) {
      // Clients of gRPC know only h2. All others are served by HTTP/1.1.
      ProtocolSwitch secured =
          new ProtocolSwitch(new ReloadingSslContext(tls, "http/1.1", "h2"), http1, ready);
      negotiator =
          new GrpcTlsDetection(
              secured, tls.allowsPlain() || port.allowsPlain() ? negotiator : null);
    }
    builder
        // The switch has a timeout of its own: gRPC's would end connections without HTTP/2.
        .handshakeTimeout(Long.MAX_VALUE, TimeUnit.MILLISECONDS)
        .protocolNegotiator(negotiator);
  }

  /** Returns what a node tells the others about this API, for their lists of members. */
  public static Map<String, String> advertisement(
      String name, String address, List<String> clientUrls, List<String> peerUrls) {
    return Map.of(
        EtcdClusterService.NAME,
        name,
        EtcdClusterService.API,
        address,
        EtcdClusterService.CLIENT_URLS,
        String.join(",", clientUrls),
        EtcdClusterService.PEER_URLS,
        String.join(",", peerUrls));
  }

  /** Returns the limit of connections, which also counts the open ones. */
  public ConnectionLimit connections() {
    return server.connections();
  }

  /** Returns the address of the first TCP port. */
  public InetSocketAddress address() {
    return addresses().getFirst();
  }

  /** Returns the addresses of the TCP ports for clients, and then of those for monitoring. */
  public List<InetSocketAddress> addresses() {
    return server.addresses();
  }

  /**
   * Updates the health service, and ends the streams whose clients need a leader, if there is none.
   * Called regularly.
   */
  public void tick() {
    var _ = leader.whenMet(); // so that the wait begins and ends without a call
    watches.tick();
    health.tick();
  }

  /** Tells clients to send new calls to other nodes. Calls under way continue. */
  public void drain() {
    server.drain();
  }

  /** Closes the ports and all connections at once, as the end of the process would. */
  public void abort() {
    server.abort();
  }

  /**
   * Accepts no new calls, waits for those under way, and closes the connections. Blocks.
   *
   * @param grace the longest time to wait for calls
   * @return whether all calls ended in time
   */
  public boolean stop(Duration grace) throws InterruptedException {
    drain();
    health.endCalls();
    return server.stop(grace);
  }
}
