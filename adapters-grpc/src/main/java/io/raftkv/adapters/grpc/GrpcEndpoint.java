package io.raftkv.adapters.grpc;

import io.grpc.BindableService;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.netty.shaded.io.grpc.netty.InternalProtocolNegotiators;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.protobuf.services.HealthStatusManager;
import io.grpc.protobuf.services.ProtoReflectionServiceV1;
import io.raftkv.adapters.grpc.call.LongLivedStreams;
import io.raftkv.adapters.grpc.legacy.LegacyKvService;
import io.raftkv.adapters.grpc.server.GrpcObserver;
import io.raftkv.adapters.grpc.server.GrpcOptions;
import io.raftkv.adapters.grpc.server.GrpcServer;
import io.raftkv.adapters.grpc.server.GrpcTlsDetection;
import io.raftkv.adapters.grpc.server.ReloadingSslContext;
import io.raftkv.adapters.grpc.v1.Multiplexer;
import io.raftkv.adapters.grpc.v1.RoutingTable;
import io.raftkv.application.admission.ConnectionLimit;
import io.raftkv.application.admission.ServerTls;
import io.raftkv.application.admission.UseCases;
import io.raftkv.application.api.admin.NodeStatus;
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

/**
 * The server for RaftKV's own gRPC APIs. It is started and stopped once; {@link #tick} is for one
 * thread at a time.
 */
public final class GrpcEndpoint {
  private static final Duration HANDSHAKE = Duration.ofSeconds(10);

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

  private final GrpcServer server;
  private final UseCases useCases;
  private final HealthStatusManager health; // guarded by itself
  private final LongLivedStreams streams;
  private final RoutingTable routes;
  private final Multiplexer multiplexer;
  private boolean draining; // guarded by health

  private GrpcEndpoint(
      GrpcServer server, UseCases useCases, HealthStatusManager health, RaftKvApi api) {
    this.server = server;
    this.useCases = useCases;
    this.health = health;
    streams = api.streams();
    routes = api.routes();
    multiplexer = api.multiplexer();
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
    RaftKvApi own = new RaftKvApi(options, useCases, observer, scans);
    GrpcServer.Api api = own.describe("raftkv-grpc", furtherServices(options, useCases, health));
    GrpcServer.Port port =
        new GrpcServer.Port(
            options.host(),
            options.port(),
            "",
            false,
            (builder, services) -> {
              configure(builder, options);
              own.multiplexer().serve(services);
            });
    GrpcServer server =
        new GrpcServer(api, List.of(port), options.maxConnections(), useCases, observer);
    GrpcEndpoint endpoint = new GrpcEndpoint(server, useCases, health, own);
    endpoint.tick();
    server.start();
    return endpoint;
  }

  @SuppressWarnings("deprecation") // some tools still use the older reflection
  private static List<BindableService> furtherServices(
      GrpcOptions options, UseCases useCases, HealthStatusManager health) {
    return List.of(
        new LegacyKvService(useCases, options),
        health.getHealthService(),
        ProtoReflectionServiceV1.newInstance(),
        io.grpc.protobuf.services.ProtoReflectionService.newInstance());
  }

  private static void configure(NettyServerBuilder builder, GrpcOptions options) {
    builder.handshakeTimeout(HANDSHAKE.toMillis(), TimeUnit.MILLISECONDS);
    ServerTls tls = options.tls();
    if (tls != null) {
      builder.protocolNegotiator(
          new GrpcTlsDetection(
              InternalProtocolNegotiators.serverTls(new ReloadingSslContext(tls)),
              tls.allowsPlain() ? InternalProtocolNegotiators.serverPlaintext() : null));
    }
  }

  /** Returns the limit of connections, which also counts the open ones. */
  public ConnectionLimit connections() {
    return server.connections();
  }

  public InetSocketAddress address() {
    return server.addresses().getFirst();
  }

  /** Updates the health service with the node's current state. Called regularly. */
  public void tick() {
    if (useCases.node().hasCaughtUp()) { // before that, it may not know that keys are protected
      routes.refresh();
    }
    NodeStatus status = useCases.node().status();
    synchronized (health) {
      reportServing(!draining && status.notReady() == null);
      health.setStatus(LIVENESS, serving(status.fatalCondition() == null));
    }
  }

  private void reportServing(boolean well) {
    SERVED.forEach(service -> health.setStatus(service, serving(well)));
  }

  private static ServingStatus serving(boolean well) {
    return well ? ServingStatus.SERVING : ServingStatus.NOT_SERVING;
  }

  /** Tells clients to send new calls to other nodes. Calls under way continue. */
  public void drain() {
    synchronized (health) {
      draining = true;
      reportServing(false); // liveness stays, since a stop needs no restart
    }
    server.drain();
    multiplexer.drain();
  }

  /** Closes the port and all connections at once, as the end of the process would. */
  public void abort() {
    server.abort();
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
    return server.stop(grace);
  }
}
