package io.raftkv.adapters.grpc.server;

import io.grpc.Attributes;
import io.grpc.BindableService;
import io.grpc.Server;
import io.grpc.ServerInterceptor;
import io.grpc.ServerInterceptors;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServerTransportFilter;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.raftkv.application.admission.ConnectionLimit;
import io.raftkv.application.admission.UseCases;
import io.raftkv.application.api.Refusal;
import io.raftkv.application.budget.ByteBudget;
import io.raftkv.application.problem.Problem;
import io.raftkv.application.problem.Problems;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.function.Function;

/**
 * The server of one gRPC API, with the limits, metrics and bounds on memory that all APIs share.
 * Its ports share their threads and limits. It is started and stopped once.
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

  private final List<Port> ports;
  private final ServerSockets sockets;
  private final List<Server> servers = new ArrayList<>(); // one for each port
  private final AtomicLong unaskedBytes = new AtomicLong(); // of all connections

  /**
   * The parts of a server that differ between APIs.
   *
   * @param threadName the beginning of the names of the server's threads
   * @param messageBytesMax the size of the largest request message
   * @param errors returns the API's error for a problem
   * @param interceptors the API's own interceptors, of which the last is called first. They run
   *     after the interceptor for metrics, and before those that bound memory
   */
  public record Api(
      String threadName,
      MethodTable methods,
      int messageBytesMax,
      Function<Problem, StatusRuntimeException> errors,
      List<BindableService> services,
      List<ServerInterceptor> interceptors) {}

  /**
   * One port of a server.
   *
   * @param host the name or address to bind; empty for all of the machine's addresses
   * @param number the port, or 0 for any free port
   * @param socket the path of a Unix socket in place of host and number; empty for TCP
   * @param isForMonitoring whether the port has a small limit of connections apart from that of
   *     clients, so that neither keeps the other out
   * @param transport sets the negotiation of protocols. It gets the services with all their
   *     interceptors
   */
  public record Port(
      String host,
      int number,
      String socket,
      boolean isForMonitoring,
      BiConsumer<NettyServerBuilder, List<ServerServiceDefinition>> transport) {}

  /**
   * Creates a server that does not listen yet.
   *
   * @throws IOException if a host name is not known
   */
  public GrpcServer(
      Api api, List<Port> ports, int maxConnections, UseCases useCases, GrpcObserver observer)
      throws IOException {
    this.ports = List.copyOf(ports);
    List<SocketAddress> addresses = new ArrayList<>();
    for (Port port : ports) {
      addresses.add(resolve(port));
    }
    sockets = new ServerSockets(api.threadName(), maxConnections);
    RequestMemory requests =
        new RequestMemory(
            useCases.requestBudget(),
            api.messageBytesMax(),
            RequestMemory.READ_TIMEOUT,
            api.methods()::isLongLived,
            api.errors());
    List<ServerInterceptor> interceptors = new ArrayList<>(); // the last is called first
    interceptors.add(new CallMemory(useCases.responseBudget(), sockets::disconnect, api.errors()));
    interceptors.add(requests);
    interceptors.addAll(api.interceptors());
    interceptors.add(new StandbyMetadata(useCases.standby()));
    EarlyRefusals early =
        new EarlyRefusals(
            sockets, observer, () -> api.errors().apply(Problems.of(Refusal.OVERLOADED)));
    interceptors.add(new MetricsInterceptor(observer, useCases.slow(), api.methods(), early));

    List<ServerServiceDefinition> services =
        api.services().stream()
            .map(
                service ->
                    ServerInterceptors.intercept(MalformedRequestGuard.of(service), interceptors))
            .toList();
    services.stream()
        .flatMap(service -> service.getServiceDescriptor().getMethods().stream())
        .forEach(
            method -> observer.serves("/" + method.getFullMethodName(), method.getType().name()));
    for (int i = 0; i < ports.size(); i++) {
      NettyServerBuilder builder =
          builder(addresses.get(i))
              .maxInboundMessageSize(api.messageBytesMax())
              .addStreamTracerFactory(requests)
              .addTransportFilter(flowControl(useCases.requestBudget()))
              .addServices(services)
              .intercept(new WatchBatching(sockets));
      ports.get(i).transport().accept(builder, services);
      sockets.addTo(builder, ports.get(i));
      servers.add(builder.build());
    }
  }

  private ServerTransportFilter flowControl(ByteBudget budget) {
    return new ServerTransportFilter() {
      @Override
      public Attributes transportReady(Attributes connection) {
        sockets
            .connectionOf(connection)
            .ifPresent(
                channel ->
                    StreamWindows.install(
                        channel,
                        new ConnectionTurns(
                            RequestMemory.clientOf(channel),
                            budget,
                            unaskedBytes,
                            System::nanoTime),
                        budget));
        return connection;
      }
    };
  }

  private static NettyServerBuilder builder(SocketAddress address) {
    return NettyServerBuilder.forAddress(address)
        .directExecutor() // no call blocks
        // A window that adapts itself costs a ping and its response for most small requests.
        .flowControlWindow(StreamWindows.STREAM_BYTES)
        .maxInboundMetadataSize(METADATA_BYTES_MAX)
        .maxConcurrentCallsPerConnection(CALLS_PER_CONNECTION_MAX)
        .keepAliveTime(KEEPALIVE.toMillis(), TimeUnit.MILLISECONDS)
        .keepAliveTimeout(KEEPALIVE_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
        .permitKeepAliveTime(PINGS_LEAST_APART.toMillis(), TimeUnit.MILLISECONDS)
        .permitKeepAliveWithoutCalls(true);
  }

  private static SocketAddress resolve(Port port) throws IOException {
    if (!port.socket().isEmpty()) {
      return ServerSockets.unixAddress(port.socket());
    }
    if (port.host().isEmpty()) {
      return new InetSocketAddress(port.number());
    }
    InetSocketAddress address = new InetSocketAddress(port.host(), port.number());
    if (address.isUnresolved()) {
      throw new IOException(cannotListen(port) + "the host name is not known");
    }
    return address;
  }

  private static String cannotListen(Port port) {
    return "cannot listen on "
        + (port.socket().isEmpty() ? port.host() + ":" + port.number() : port.socket())
        + ": ";
  }

  /**
   * Starts to listen.
   *
   * @throws IOException if an address cannot be bound
   */
  public void start() throws IOException {
    for (int i = 0; i < ports.size(); i++) {
      try {
        servers.get(i).start();
      } catch (IOException e) {
        abort();
        sockets.close();
        Throwable cause = e.getCause() == null ? e : e.getCause(); // its message is just the reason
        throw new IOException(cannotListen(ports.get(i)) + cause.getMessage(), e);
      }
    }
  }

  /** Returns the limit of connections, which also counts the open ones. */
  public ConnectionLimit connections() {
    return sockets.limit();
  }

  /** Returns the bound address of each TCP port, in the order of the ports. */
  public List<InetSocketAddress> addresses() {
    return servers.stream()
        .map(server -> server.getListenSockets().getFirst())
        .filter(InetSocketAddress.class::isInstance)
        .map(InetSocketAddress.class::cast)
        .toList();
  }

  /** Tells clients to send new calls to other nodes. Calls under way continue. */
  public void drain() {
    servers.forEach(Server::shutdown);
  }

  /** Closes the ports and all connections at once, as the end of the process would. */
  public void abort() {
    sockets.disconnectAll();
    servers.forEach(Server::shutdownNow);
  }

  /**
   * Accepts no new calls, waits for those under way, and closes the connections. Blocks.
   *
   * @param grace the longest time to wait for calls
   * @return whether all calls ended in time
   */
  public boolean stop(Duration grace) throws InterruptedException {
    drain();
    boolean ended = awaitTermination(grace);
    if (!ended) {
      servers.forEach(Server::shutdownNow);
      var _ = awaitTermination(Duration.ofSeconds(1));
    }
    sockets.close();
    return ended;
  }

  private boolean awaitTermination(Duration timeout) throws InterruptedException {
    long end = System.nanoTime() + timeout.toNanos();
    boolean ended = true;
    for (Server server : servers) {
      ended &= server.awaitTermination(end - System.nanoTime(), TimeUnit.NANOSECONDS);
    }
    return ended;
  }
}
