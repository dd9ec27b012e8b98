package io.raftkv.adapters.grpc.etcd;

import io.grpc.BindableService;
import io.grpc.Server;
import io.grpc.ServerInterceptors;
import io.grpc.ServerServiceDefinition;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.shaded.io.grpc.netty.InternalProtocolNegotiator.ProtocolNegotiator;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.netty.shaded.io.netty.channel.ChannelPipeline;
import io.raftkv.adapters.grpc.CallMemory;
import io.raftkv.adapters.grpc.GrpcEndpoint;
import io.raftkv.adapters.grpc.GrpcObserver;
import io.raftkv.adapters.grpc.GrpcTlsDetection;
import io.raftkv.adapters.grpc.MalformedRequestGuard;
import io.raftkv.adapters.grpc.MetricsInterceptor;
import io.raftkv.adapters.grpc.ReloadingSslContext;
import io.raftkv.adapters.grpc.RequestMemory;
import io.raftkv.adapters.grpc.ServerSockets;
import io.raftkv.application.edge.ConnectionLimit;
import io.raftkv.application.edge.ServerTls;
import io.raftkv.application.edge.UseCases;
import io.raftkv.application.problem.Problem;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The server for clients of etcd: gRPC, and JSON over HTTP/1.1, on one port. It is started and
 * stopped once; {@link #look} is for one thread at a time.
 */
public final class EtcdEndpoint {
  /** The name under which nodes tell each other the address of this API. */
  public static final String API = EtcdClusterService.API;

  /** The size that a request may have beyond the largest accepted one, to be refused politely. */
  private static final int EXCESS_BYTES = 1 << 19;

  private static final int METADATA_BYTES_MAX = 16 << 10;
  private static final int CALLS_PER_CONNECTION_MAX = 20_000;

  /** The idle time after which the server pings a client, to detect lost connections. */
  private static final Duration KEEPALIVE = Duration.ofSeconds(30);

  private static final Duration KEEPALIVE_ANSWER = Duration.ofSeconds(20);

  /** The least time between two pings of a client. */
  private static final Duration PINGS_LEAST_APART = Duration.ofSeconds(5);

  private final Server server;
  private final ServerSockets sockets;
  private final EtcdWatchService watches;

  private EtcdEndpoint(Server server, ServerSockets sockets, EtcdWatchService watches) {
    this.server = server;
    this.sockets = sockets;
    this.watches = watches;
  }

  /**
   * Starts to listen.
   *
   * @param scans runs work that takes long, so that other calls of the connection need not wait
   * @throws IOException if the address cannot be bound
   */
  public static EtcdEndpoint start(
      EtcdOptions options, UseCases useCases, GrpcObserver observer, Executor scans)
      throws IOException {
    ResponseHeaders heads = new ResponseHeaders(useCases.cluster(), useCases.node());
    EtcdWatchService watches = new EtcdWatchService(heads, useCases.cluster(), System::nanoTime);
    RangeReads reads =
        new RangeReads(
            heads,
            scans,
            useCases.answers(),
            useCases.entrance()::hasShards,
            useCases.node()::statistics);
    ServerSockets sockets = new ServerSockets("raftkv-etcd", options.maxConnections());
    RequestMemory requests =
        new RequestMemory(
            useCases.requests(),
            RequestMemory.READ_TIMEOUT,
            EtcdMethodRules::isLasting,
            EtcdEndpoint::error);
    List<ServerServiceDefinition> services =
        services(
            useCases,
            observer,
            sockets,
            requests,
            List.of(
                new EtcdKvService(heads, reads),
                watches,
                new EtcdLeaseService(heads),
                new EtcdClusterService(heads, useCases.cluster()),
                new EtcdMaintenanceService(heads, useCases, new FullScan(heads, scans)),
                new EtcdLockService(heads),
                new EtcdElectionService(heads, reads),
                new EtcdAuthService(heads, useCases)));
    JsonServer json = new JsonServer(services, useCases, options.hasMetrics());
    NettyServerBuilder builder =
        NettyServerBuilder.forAddress(GrpcEndpoint.address(options.grpc()))
            .directExecutor() // no call blocks
            .maxInboundMessageSize(EtcdOptions.REQUEST_BYTES_MAX + EXCESS_BYTES)
            .maxInboundMetadataSize(METADATA_BYTES_MAX)
            .maxConcurrentCallsPerConnection(CALLS_PER_CONNECTION_MAX)
            // The switch has a timeout of its own: gRPC's would end connections without HTTP/2.
            .handshakeTimeout(Long.MAX_VALUE, TimeUnit.MILLISECONDS)
            .keepAliveTime(KEEPALIVE.toMillis(), TimeUnit.MILLISECONDS)
            .keepAliveTimeout(KEEPALIVE_ANSWER.toMillis(), TimeUnit.MILLISECONDS)
            .permitKeepAliveTime(PINGS_LEAST_APART.toMillis(), TimeUnit.MILLISECONDS)
            .permitKeepAliveWithoutCalls(true)
            .addStreamTracerFactory(requests)
            .protocolNegotiator(negotiator(options.tls(), json));
    services.forEach(builder::addService);
    sockets.addTo(builder);
    EtcdEndpoint endpoint = new EtcdEndpoint(builder.build(), sockets, watches);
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

  private static ProtocolNegotiator negotiator(@Nullable ServerTls tls, JsonServer json) {
    Consumer<ChannelPipeline> http1 = pipeline -> JsonConnection.addTo(pipeline, json);
    ProtocolSwitch plain = new ProtocolSwitch(null, http1);
    if (tls == null) {
      return plain;
    }
    // Clients of gRPC know only h2. All others are served by HTTP/1.1.
    ProtocolSwitch secured =
        new ProtocolSwitch(new ReloadingSslContext(tls, "http/1.1", "h2"), http1);
    return tls.allowsPlain() ? new GrpcTlsDetection(secured, plain) : secured;
  }

  private static List<ServerServiceDefinition> services(
      UseCases useCases,
      GrpcObserver observer,
      ServerSockets sockets,
      RequestMemory requests,
      List<BindableService> all) {
    CallMemory memory = new CallMemory(useCases.answers(), sockets, EtcdEndpoint::error);
    MetricsInterceptor meter =
        new MetricsInterceptor(observer, useCases.slow(), EtcdMethodRules::isLasting);
    EtcdAuthInterceptor gate =
        new EtcdAuthInterceptor(useCases.entrance(), useCases.cluster(), useCases.node());
    List<ServerServiceDefinition> services = new ArrayList<>();
    for (BindableService service : all) { // the last interceptor is called first
      services.add(
          ServerInterceptors.intercept(
              MalformedRequestGuard.of(service), memory, requests, gate, meter));
    }
    return services;
  }

  private static StatusRuntimeException error(Problem why) {
    return EtcdErrors.of(why).asRuntimeException();
  }

  /** Returns the limit of connections, which also counts the open ones. */
  public ConnectionLimit connections() {
    return sockets.limit();
  }

  /** Returns the listening address. */
  public InetSocketAddress address() {
    return (InetSocketAddress) server.getListenSockets().getFirst();
  }

  /** Ends the streams whose clients need a leader, if there is none. Called regularly. */
  public void look() {
    watches.look();
  }

  /** Tells clients to send new calls to other nodes. Calls under way continue. */
  public void drain() {
    server.shutdown();
  }

  /** Closes the port and all connections at once, as the end of the process would. */
  public void abort() {
    sockets.disconnectAll();
    server.shutdownNow();
  }

  /**
   * Accepts no new calls, waits for those under way, and closes the connections. Blocks.
   *
   * @param grace the longest time to wait for calls
   * @return whether all calls ended in time
   */
  public boolean stop(Duration grace) throws InterruptedException {
    drain();
    boolean ended = server.awaitTermination(grace.toMillis(), TimeUnit.MILLISECONDS);
    if (!ended) {
      server.shutdownNow();
      var _ = server.awaitTermination(1, TimeUnit.SECONDS);
    }
    sockets.close();
    return ended;
  }
}
