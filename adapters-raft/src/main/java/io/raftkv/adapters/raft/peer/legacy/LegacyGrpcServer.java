package io.raftkv.adapters.raft.peer.legacy;

import io.raftkv.adapters.raft.rpc.PeerGroups;
import io.raftkv.adapters.raft.rpc.PeerSecurity;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.channels.SocketChannel;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.grpc.server.GroupsService;
import org.apache.ratis.thirdparty.io.grpc.Server;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyServerBuilder;
import org.apache.ratis.thirdparty.io.netty.buffer.Unpooled;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelHandlerContext;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelInboundHandlerAdapter;
import org.apache.ratis.thirdparty.io.netty.channel.EventLoopGroup;
import org.apache.ratis.thirdparty.io.netty.channel.nio.NioEventLoopGroup;
import org.apache.ratis.thirdparty.io.netty.channel.socket.nio.NioServerSocketChannel;
import org.apache.ratis.thirdparty.io.netty.channel.socket.nio.NioSocketChannel;
import org.jspecify.annotations.Nullable;

/**
 * Serves nodes of earlier versions, which speak gRPC, during an upgrade. Its server starts with the
 * first such node. It has no port of its own, and gets connections that are open already.
 */
public final class LegacyGrpcServer implements AutoCloseable {
  /** The time in which a new connection must finish its TLS handshake and speak gRPC. */
  private static final int HANDSHAKE_SECONDS = 10;

  private static final int CLOSE_SECONDS = 5;

  private final PeerGroups groups;
  private final @Nullable PeerSecurity security;
  private @Nullable AcceptedConnections connections; // guarded by this
  private @Nullable EventLoopGroup threads; // guarded by this
  private @Nullable Server server; // guarded by this

  public LegacyGrpcServer(PeerGroups groups, @Nullable PeerSecurity security) {
    this.groups = groups;
    this.security = security;
  }

  /** Serves a connection from which the first bytes have been read. */
  public void serve(SocketChannel connection, byte[] first, Runnable ended) throws IOException {
    AcceptedConnections connections = start();
    connection.configureBlocking(false);
    NioSocketChannel accepted = new NioSocketChannel(connections, connection);
    accepted.pipeline().addLast(new FirstBytes(first));
    var _ = accepted.closeFuture().addListener(_ -> ended.run());
    connections.pipeline().fireChannelRead(accepted);
    connections.pipeline().fireChannelReadComplete();
  }

  private synchronized AcceptedConnections start() throws IOException {
    if (connections != null) {
      return connections;
    }
    AcceptedConnections given = new AcceptedConnections();
    EventLoopGroup started = new NioEventLoopGroup(1);
    threads = started;
    NettyServerBuilder builder =
        NettyServerBuilder.forAddress(new InetSocketAddress(0))
            .bossEventLoopGroup(started)
            .workerEventLoopGroup(started)
            .channelFactory(() -> given)
            .maxInboundMessageSize(LegacyGrpcProtocol.MESSAGE_BYTES_MAX)
            .addService(new GroupsService(groups))
            .addService(new LegacyPeerService(groups).definition())
            .handshakeTimeout(HANDSHAKE_SECONDS, TimeUnit.SECONDS)
            .permitKeepAliveTime(LegacyGrpcChannels.KEEP_ALIVE_SECONDS / 2, TimeUnit.SECONDS)
            .permitKeepAliveWithoutCalls(true);
    if (security != null) {
      builder.sslContext(security.forPort());
    }
    server = builder.build().start();
    connections = given;
    return given;
  }

  @Override
  public synchronized void close() {
    if (server != null && threads != null) {
      try {
        var _ = server.shutdownNow().awaitTermination(CLOSE_SECONDS, TimeUnit.SECONDS);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
      var _ = threads.shutdownGracefully();
    }
  }

  /** Stands for a listening socket, but never listens. */
  private static final class AcceptedConnections extends NioServerSocketChannel {
    private volatile boolean bound;

    @Override
    protected void doBind(SocketAddress address) {
      bound = true;
    }

    @Override
    public boolean isActive() {
      return bound && isOpen();
    }

    @Override
    protected void doBeginRead() {
      // Connections are given to it.
    }
  }

  /** Passes on the bytes that were read before the connection came here. */
  private static final class FirstBytes extends ChannelInboundHandlerAdapter {
    private final byte[] bytes;

    FirstBytes(byte[] bytes) {
      this.bytes = bytes;
    }

    @Override
    public void channelActive(ChannelHandlerContext context) {
      context.fireChannelActive();
      context.fireChannelRead(Unpooled.wrappedBuffer(bytes));
      context.pipeline().remove(this);
    }
  }
}
