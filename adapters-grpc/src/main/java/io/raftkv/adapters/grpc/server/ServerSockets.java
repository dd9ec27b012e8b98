package io.raftkv.adapters.grpc.server;

import io.grpc.Attributes;
import io.grpc.Grpc;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.netty.shaded.io.netty.channel.Channel;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.channel.ChannelOption;
import io.grpc.netty.shaded.io.netty.channel.EventLoopGroup;
import io.grpc.netty.shaded.io.netty.channel.IoHandlerFactory;
import io.grpc.netty.shaded.io.netty.channel.MultiThreadIoEventLoopGroup;
import io.grpc.netty.shaded.io.netty.channel.ServerChannel;
import io.grpc.netty.shaded.io.netty.channel.epoll.Epoll;
import io.grpc.netty.shaded.io.netty.channel.epoll.EpollIoHandler;
import io.grpc.netty.shaded.io.netty.channel.epoll.EpollServerDomainSocketChannel;
import io.grpc.netty.shaded.io.netty.channel.epoll.EpollServerSocketChannel;
import io.grpc.netty.shaded.io.netty.channel.nio.NioIoHandler;
import io.grpc.netty.shaded.io.netty.channel.socket.nio.NioServerDomainSocketChannel;
import io.grpc.netty.shaded.io.netty.channel.socket.nio.NioServerSocketChannel;
import io.grpc.netty.shaded.io.netty.channel.unix.DomainSocketAddress;
import io.grpc.netty.shaded.io.netty.util.concurrent.DefaultThreadFactory;
import io.grpc.netty.shaded.io.netty.util.concurrent.EventExecutor;
import io.raftkv.application.admission.ConnectionLimit;
import io.raftkv.application.batching.EventLoops;
import io.raftkv.application.budget.NetworkThreads;
import java.net.SocketAddress;
import java.net.UnixDomainSocketAddress;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The listening sockets of a gRPC server, with their threads and their limit of connections. gRPC
 * gives access to the socket only if both threads and transport are set.
 */
final class ServerSockets {
  private static final boolean EPOLL = Epoll.isAvailable();

  private static final long QUIET_MILLIS = 0;
  private static final long CLOSE_MILLIS = 1_000;

  /** The most connections to all ports for monitoring together. */
  private static final int MONITORS_MAX = 64;

  private final ConnectionLimit limit;
  private final ConnectionLimit monitors = new ConnectionLimit(MONITORS_MAX, 0, System::nanoTime);
  private final Set<Channel> open = ConcurrentHashMap.newKeySet();
  private final EventLoopGroup accepting;
  private final EventLoopGroup serving;

  /**
   * Creates sockets that do not listen yet.
   *
   * @param name the beginning of the names of their threads
   */
  ServerSockets(String name, int maxConnections) {
    limit = new ConnectionLimit(maxConnections, 0, System::nanoTime);
    accepting = threads(name + "-accept", 1);
    // Fewer loops make larger batches, and the log needs a core, too.
    serving =
        threads(
            name,
            Math.clamp(Runtime.getRuntime().availableProcessors() - 1L, 1, NetworkThreads.MAX));
    serving.forEach(loop -> loop.execute(() -> EventLoops.register(loop)));
  }

  private static EventLoopGroup threads(String name, int count) {
    IoHandlerFactory io = EPOLL ? EpollIoHandler.newFactory() : NioIoHandler.newFactory();
    // Netty reuses its buffer objects only on threads of its own class.
    return new MultiThreadIoEventLoopGroup(count, new DefaultThreadFactory(name, true), io);
  }

  /** Returns the executor of the calling thread; null unless it serves connections. */
  @Nullable ScheduledExecutorService currentLoop() {
    for (EventExecutor loop : serving) {
      if (loop.inEventLoop()) {
        return loop;
      }
    }
    return null;
  }

  /** Returns the address of a Unix socket, in the form that the transport needs. */
  static SocketAddress unixAddress(String path) {
    return EPOLL ? new DomainSocketAddress(path) : UnixDomainSocketAddress.of(path);
  }

  static boolean isUnix(@Nullable SocketAddress address) {
    return address instanceof DomainSocketAddress || address instanceof UnixDomainSocketAddress;
  }

  /** Makes the server use a new socket and these threads. */
  void addTo(NettyServerBuilder builder, GrpcServer.Port port) {
    builder
        .channelFactory(() -> listening(port))
        .bossEventLoopGroup(accepting)
        .workerEventLoopGroup(serving)
        .withChildOption(ChannelOption.RECVBUF_ALLOCATOR, new ReadTurns(System::nanoTime));
    if (!port.socket().isEmpty()) { // Netty would warn of this option at each connection
      builder.withChildOption(ChannelOption.SO_KEEPALIVE, null);
    }
  }

  private ServerChannel listening(GrpcServer.Port port) {
    ServerChannel channel;
    if (port.socket().isEmpty()) {
      channel = EPOLL ? new EpollServerSocketChannel() : new NioServerSocketChannel();
    } else {
      channel = EPOLL ? new EpollServerDomainSocketChannel() : new NioServerDomainSocketChannel();
    }
    channel
        .pipeline()
        .addLast(new ConnectionLimiter(port.isForMonitoring() ? monitors : limit, open));
    return channel;
  }

  /** Closes the connection of a call at once, and drops what was not sent. */
  void disconnect(Attributes call) {
    connectionOf(call).ifPresent(ServerSockets::disconnect);
  }

  /** Searches all open connections for that of a call. */
  Optional<Channel> connectionOf(Attributes call) {
    return open.stream().filter(connection -> carries(connection, call)).findAny();
  }

  // All connections of a Unix socket have equal addresses, but each has objects of its own.
  @SuppressWarnings("ReferenceEquality")
  private static boolean carries(Channel connection, Attributes call) {
    SocketAddress local = call.get(Grpc.TRANSPORT_ATTR_LOCAL_ADDR);
    return isUnix(local)
        ? connection.localAddress() == local
        : Objects.equals(connection.localAddress(), local)
            && Objects.equals(
                connection.remoteAddress(), call.get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR));
  }

  private static void disconnect(Channel connection) {
    // The handlers would wait for the responses under way, so the request goes past them.
    ChannelHandlerContext first = connection.pipeline().firstContext();
    if (first != null) {
      var _ = first.close();
    }
  }

  /** Closes all connections at once, and drops what was not sent. */
  void disconnectAll() {
    open.forEach(ServerSockets::disconnect);
  }

  /** Returns the limit of connections, which also counts the open ones. */
  ConnectionLimit limit() {
    return limit;
  }

  /** Ends the threads, after their connections were closed. Does not block. */
  void close() {
    var _ = accepting.shutdownGracefully(QUIET_MILLIS, CLOSE_MILLIS, TimeUnit.MILLISECONDS);
    var _ = serving.shutdownGracefully(QUIET_MILLIS, CLOSE_MILLIS, TimeUnit.MILLISECONDS);
  }
}
