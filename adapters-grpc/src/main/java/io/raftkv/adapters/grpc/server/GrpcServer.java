package io.raftkv.adapters.grpc.server;

import io.grpc.BindableService;
import io.grpc.Server;
import io.grpc.ServerInterceptor;
import io.grpc.ServerInterceptors;
import io.grpc.ServerServiceDefinition;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.raftkv.application.admission.ConnectionLimit;
import io.raftkv.application.admission.UseCases;
import io.raftkv.application.problem.Problem;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Function;

/**
 * The server of one gRPC API on one port, with the limits, metrics and bounds on memory that all
 * APIs share. It is started and stopped once.
 */
public final class GrpcServer {
  private static final int METADATA_BYTES_MAX = 16 << 10;

  /** The most concurrent calls of a connection. HTTP/2 recommends at least 100. */
  private static final int CALLS_PER_CONNECTION_MAX = 20_000;

  /** The idle time after which the server pings a client, to detect lost connections. */
  private static final Duration KEEPALIVE = Duration.ofSeconds(30);

  private static final Duration KEEPALIVE_TIMEOUT = Duration.ofSeconds(20);

  /** The least time between two pings of a client. */
  private static final Duration PINGS_LEAST_APART = Duration.ofSeconds(5);

  private final GrpcOptions options;
  private final ServerSockets sockets;
  private final Server server;

  /**
   * The parts of a server that differ between APIs.
   *
   * @param threadName the beginning of the names of the server's threads
   * @param errors returns the API's error for a problem
   * @param interceptors the API's own interceptors, of which the last is called first. They run
   *     after the interceptor for metrics, and before those that bound memory
   * @param transport sets the size of messages and the negotiation of protocols. It gets the
   *     services with all their interceptors
   */
  public record Api(
      String threadName,
      MethodTable methods,
      Function<Problem, StatusRuntimeException> errors,
      List<BindableService> services,
      List<ServerInterceptor> interceptors,
      BiConsumer<NettyServerBuilder, List<ServerServiceDefinition>> transport) {}

  /**
   * Creates a server that does not listen yet.
   *
   * @throws IOException if the host name is not known
   */
  public GrpcServer(Api api, GrpcOptions options, UseCases useCases, GrpcObserver observer)
      throws IOException {
    this.options = options;
    NettyServerBuilder builder =
        NettyServerBuilder.forAddress(resolve(options))
            .directExecutor() // no call blocks
            // A window that adapts itself costs a ping and its response for most small requests.
            .flowControlWindow(NettyServerBuilder.DEFAULT_FLOW_CONTROL_WINDOW)
            .maxInboundMetadataSize(METADATA_BYTES_MAX)
            .maxConcurrentCallsPerConnection(CALLS_PER_CONNECTION_MAX)
            .keepAliveTime(KEEPALIVE.toMillis(), TimeUnit.MILLISECONDS)
            .keepAliveTimeout(KEEPALIVE_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
            .permitKeepAliveTime(PINGS_LEAST_APART.toMillis(), TimeUnit.MILLISECONDS)
            .permitKeepAliveWithoutCalls(true);
    sockets = new ServerSockets(api.threadName(), options.maxConnections());
    RequestMemory requests =
        new RequestMemory(
            useCases.requestBudget(),
            RequestMemory.READ_TIMEOUT,
            api.methods()::isLongLived,
            api.errors());
    List<ServerInterceptor> interceptors = new ArrayList<>(); // the last is called first
    interceptors.add(new CallMemory(useCases.responseBudget(), sockets, api.errors()));
    interceptors.add(requests);
    interceptors.addAll(api.interceptors());
    interceptors.add(new MetricsInterceptor(observer, useCases.slow(), api.methods()::isLongLived));

    List<ServerServiceDefinition> services =
        api.services().stream()
            .map(
                service ->
                    ServerInterceptors.intercept(MalformedRequestGuard.of(service), interceptors))
            .toList();
    builder
        .addStreamTracerFactory(requests)
        .addServices(services)
        .intercept(new WatchBatching(sockets));
    api.transport().accept(builder, services);
    sockets.addTo(builder);
    server = builder.build();
  }

  private static InetSocketAddress resolve(GrpcOptions options) throws IOException {
    if (options.host().isEmpty()) {
      return new InetSocketAddress(options.port());
    }
    InetSocketAddress address = new InetSocketAddress(options.host(), options.port());
    if (address.isUnresolved()) {
      throw new IOException(cannotListen(options) + "the host name is not known");
    }
    return address;
  }

  private static String cannotListen(GrpcOptions options) {
    return "cannot listen on " + options.host() + ":" + options.port() + ": ";
  }

  /**
   * Starts to listen.
   *
   * @throws IOException if the address cannot be bound
   */
  public void start() throws IOException {
    try {
      server.start();
    } catch (IOException e) {
      sockets.close();
      Throwable cause = e.getCause() == null ? e : e.getCause(); // its message is just the reason
      throw new IOException(cannotListen(options) + cause.getMessage(), e);
    }
  }

  /** Returns the limit of connections, which also counts the open ones. */
  public ConnectionLimit connections() {
    return sockets.limit();
  }

  public InetSocketAddress address() {
    return (InetSocketAddress) server.getListenSockets().getFirst();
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
