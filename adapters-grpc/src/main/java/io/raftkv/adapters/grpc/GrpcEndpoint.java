package io.raftkv.adapters.grpc;

import io.grpc.BindableService;
import io.grpc.Server;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.netty.shaded.io.grpc.netty.InternalProtocolNegotiators;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.protobuf.services.HealthStatusManager;
import io.grpc.protobuf.services.ProtoReflectionServiceV1;
import io.raftkv.application.api.NodeStatus;
import io.raftkv.application.edge.ConnectionLimit;
import io.raftkv.application.edge.ServerTls;
import io.raftkv.application.edge.UseCases;
import io.raftkv.protocol.kvstore.KVStoreGrpc;
import io.raftkv.protocol.v1.AccessGrpc;
import io.raftkv.protocol.v1.ClusterGrpc;
import io.raftkv.protocol.v1.KVGrpc;
import io.raftkv.protocol.v1.LeaseGrpc;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** The gRPC server. It is started and stopped once; {@link #look} is for one thread at a time. */
public final class GrpcEndpoint {
  /** The size that a request may have beyond its values, for keys, lengths and tags. */
  private static final int FRAME_BYTES = 64 << 10;

  private static final int METADATA_BYTES_MAX = 16 << 10;

  /** The most concurrent calls of a connection. HTTP/2 recommends at least 100. */
  private static final int CALLS_PER_CONNECTION_MAX = 20_000;

  private static final Duration HANDSHAKE = Duration.ofSeconds(10);

  /** The idle time after which the server pings a client, to detect lost connections. */
  private static final Duration KEEPALIVE = Duration.ofSeconds(30);

  private static final Duration KEEPALIVE_ANSWER = Duration.ofSeconds(20);

  /** The least time between two pings of a client. */
  private static final Duration PINGS_LEAST_APART = Duration.ofSeconds(5);

  /** Health names that show whether the node is ready. The empty name is the whole server. */
  private static final List<String> SERVED =
      List.of(
          "",
          KVStoreGrpc.SERVICE_NAME,
          KVGrpc.SERVICE_NAME,
          LeaseGrpc.SERVICE_NAME,
          ClusterGrpc.SERVICE_NAME,
          AccessGrpc.SERVICE_NAME);

  /** The name in the health service that shows whether the server needs a restart. */
  private static final String LIVENESS = "liveness";

  private final Server server;
  private final ServerSockets sockets;
  private final UseCases useCases;
  private final HealthStatusManager health; // guarded by itself
  private final LongLivedStreams streams;
  private final RoutingTable routes;
  private boolean draining; // guarded by health

  private GrpcEndpoint(
      Server server,
      ServerSockets sockets,
      UseCases useCases,
      HealthStatusManager health,
      LongLivedStreams streams,
      RoutingTable routes) {
    this.server = server;
    this.sockets = sockets;
    this.useCases = useCases;
    this.health = health;
    this.streams = streams;
    this.routes = routes;
  }

  /**
   * Starts to listen.
   *
   * @param scans runs work that takes long, so that other calls of the connection need not wait
   * @throws IOException if the address cannot be bound
   */
  public static GrpcEndpoint start(
      GrpcOptions options, UseCases useCases, GrpcObserver observer, Executor scans)
      throws IOException {
    HealthStatusManager health = new HealthStatusManager();
    LongLivedStreams streams = new LongLivedStreams();
    RoutingTable routes = new RoutingTable(useCases.cluster(), useCases.shards());
    InetSocketAddress address = address(options);
    ServerSockets sockets = new ServerSockets("raftkv-grpc", options.maxConnections());
    RequestMemory requests =
        new RequestMemory(
            useCases.requests(),
            RequestMemory.READ_TIMEOUT,
            MethodRules::isLasting,
            UnaryResponder::error);
    NettyServerBuilder builder =
        NettyServerBuilder.forAddress(address)
            .directExecutor() // no call blocks
            .maxInboundMessageSize(options.maxRequestBytes() + FRAME_BYTES)
            .maxInboundMetadataSize(METADATA_BYTES_MAX)
            .maxConcurrentCallsPerConnection(CALLS_PER_CONNECTION_MAX)
            .handshakeTimeout(HANDSHAKE.toMillis(), TimeUnit.MILLISECONDS)
            .keepAliveTime(KEEPALIVE.toMillis(), TimeUnit.MILLISECONDS)
            .keepAliveTimeout(KEEPALIVE_ANSWER.toMillis(), TimeUnit.MILLISECONDS)
            .permitKeepAliveTime(PINGS_LEAST_APART.toMillis(), TimeUnit.MILLISECONDS)
            .permitKeepAliveWithoutCalls(true)
            .intercept(new CallMemory(useCases.answers(), sockets, UnaryResponder::error))
            .addStreamTracerFactory(requests)
            .intercept(requests)
            .intercept(routes)
            .intercept(streams)
            .intercept(new AuthInterceptor(useCases.entrance()))
            // The last interceptor is called first.
            .intercept(new MetricsInterceptor(observer, useCases.slow(), MethodRules::isLasting));
    for (BindableService service : services(options, useCases, scans, routes, health)) {
      builder.addService(MalformedRequestGuard.of(service));
    }
    secure(builder, options.tls());
    sockets.addTo(builder);
    GrpcEndpoint endpoint =
        new GrpcEndpoint(builder.build(), sockets, useCases, health, streams, routes);
    endpoint.look();
    try {
      endpoint.server.start();
    } catch (IOException e) {
      sockets.close();
      Throwable cause = e.getCause() == null ? e : e.getCause(); // its message is just the reason
      throw new IOException(
          "cannot listen on " + options.host() + ":" + options.port() + ": " + cause.getMessage(),
          e);
    }
    return endpoint;
  }

  @SuppressWarnings("deprecation") // some tools still use the older reflection
  private static List<BindableService> services(
      GrpcOptions options,
      UseCases useCases,
      Executor scans,
      RoutingTable routes,
      HealthStatusManager health) {
    return List.of(
        new LegacyKvService(useCases, scans, options),
        new KvService(useCases, scans, options, routes),
        new LeaseService(),
        new LockService(new LockMessages(options.maxKeyBytes())),
        new ElectionService(new LockMessages(options.maxKeyBytes())),
        new ClusterService(useCases),
        new AccessService(useCases, scans, options.maxKeyBytes()),
        health.getHealthService(),
        ProtoReflectionServiceV1.newInstance(),
        io.grpc.protobuf.services.ProtoReflectionService.newInstance());
  }

  private static void secure(NettyServerBuilder builder, @Nullable ServerTls tls) {
    if (tls != null && tls.allowsPlain()) {
      builder.protocolNegotiator(
          new GrpcTlsDetection(
              InternalProtocolNegotiators.serverTls(new ReloadingSslContext(tls)),
              InternalProtocolNegotiators.serverPlaintext()));
    } else if (tls != null) {
      builder.sslContext(new ReloadingSslContext(tls));
    }
  }

  /**
   * Returns the address to listen on.
   *
   * @throws IOException if the host name is not known
   */
  public static InetSocketAddress address(GrpcOptions options) throws IOException {
    if (options.host().isEmpty()) {
      return new InetSocketAddress(options.port());
    }
    InetSocketAddress address = new InetSocketAddress(options.host(), options.port());
    if (address.isUnresolved()) {
      throw new IOException(
          "cannot listen on "
              + options.host()
              + ":"
              + options.port()
              + ": the host name is not known");
    }
    return address;
  }

  /** Returns the limit of connections, which also counts the open ones. */
  public ConnectionLimit connections() {
    return sockets.limit();
  }

  /** Returns the listening address. */
  public InetSocketAddress address() {
    return (InetSocketAddress) server.getListenSockets().getFirst();
  }

  /** Updates the health service with the node's current state. Called regularly. */
  public void look() {
    routes.look();
    NodeStatus status = useCases.node().status();
    synchronized (health) {
      tellServed(!draining && status.notReady() == null);
      health.setStatus(LIVENESS, serving(status.ailment() == null));
    }
  }

  private void tellServed(boolean well) {
    SERVED.forEach(service -> health.setStatus(service, serving(well)));
  }

  private static ServingStatus serving(boolean well) {
    return well ? ServingStatus.SERVING : ServingStatus.NOT_SERVING;
  }

  /** Tells clients to send new calls to other nodes. Calls under way continue. */
  public void drain() {
    synchronized (health) {
      draining = true;
      tellServed(false); // liveness stays, since a stop needs no restart
    }
    server.shutdown();
  }

  /** Closes the port and all connections at once, as the end of the process would. */
  public void abort() {
    sockets.disconnectAll();
    server.shutdownNow();
  }

  /**
   * Accepts no new calls, ends the streams that clients keep open, waits for the other calls, and
   * closes the connections. Blocks.
   *
   * @param grace the longest time to wait for calls
   * @return whether all calls ended in time
   */
  public boolean stop(Duration grace) throws InterruptedException {
    drain();
    streams.end();
    boolean ended = server.awaitTermination(grace.toMillis(), TimeUnit.MILLISECONDS);
    if (!ended) {
      server.shutdownNow();
      var _ = server.awaitTermination(1, TimeUnit.SECONDS);
    }
    sockets.close();
    return ended;
  }
}
