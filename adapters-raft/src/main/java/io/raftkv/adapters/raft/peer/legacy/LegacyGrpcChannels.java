package io.raftkv.adapters.raft.peer.legacy;

import io.raftkv.adapters.raft.rpc.PeerChannel;
import io.raftkv.adapters.raft.rpc.PeerSecurity;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyChannelBuilder;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelOption;
import org.apache.ratis.thirdparty.io.netty.channel.EventLoopGroup;
import org.apache.ratis.util.NettyUtils;
import org.jspecify.annotations.Nullable;

/**
 * The connections of this node to nodes of earlier versions, by address. Their threads start with
 * the first one. Thread-safe.
 */
public final class LegacyGrpcChannels implements AutoCloseable {
  /** The time after which a silent connection is tested, so that a dead peer is noticed. */
  static final int KEEP_ALIVE_SECONDS = 10;

  private static final int KEEP_ALIVE_TIMEOUT_SECONDS = 5;

  /**
   * The timeout of an attempt to connect. Without it the system would repeat the attempt after ever
   * longer pauses, of many seconds in the end. Nodes would wait for that even after the network
   * works again.
   */
  private static final int CONNECT_MILLIS = 1_000;

  private final Map<String, ManagedChannel> channels = new HashMap<>(); // guarded by this
  private final @Nullable PeerSecurity security;
  private @Nullable EventLoopGroup threads; // guarded by this
  private boolean isClosed; // guarded by this

  /**
   * Creates an object without connections.
   *
   * @param security the TLS settings; null for unencrypted connections
   */
  public LegacyGrpcChannels(@Nullable PeerSecurity security) {
    this.security = security;
  }

  /** Returns a channel that uses gRPC whenever the node at the address refuses the frames. */
  public PeerChannel withFallback(PeerChannel frames, String address) {
    return new NegotiatingChannel(frames, new LegacyGrpcChannel(address, this));
  }

  private synchronized EventLoopGroup threads() {
    EventLoopGroup started = threads;
    if (started == null) {
      started = NettyUtils.newEventLoopGroup("raftkv-older-peer", 1, false);
      threads = started;
    }
    return started;
  }

  /**
   * Returns the connection to the address. Answers arrive on a network thread. After {@link
   * #close}, all its calls fail.
   */
  synchronized ManagedChannel to(String address) {
    EventLoopGroup started = threads();
    ManagedChannel channel =
        channels.computeIfAbsent(
            address,
            target ->
                secured(NettyChannelBuilder.forTarget(target))
                    .eventLoopGroup(started)
                    .channelType(NettyUtils.getSocketChannelClass(started))
                    .directExecutor()
                    .withOption(ChannelOption.CONNECT_TIMEOUT_MILLIS, CONNECT_MILLIS)
                    .maxInboundMessageSize(LegacyGrpcProtocol.MESSAGE_BYTES_MAX)
                    .keepAliveTime(KEEP_ALIVE_SECONDS, TimeUnit.SECONDS)
                    .keepAliveTimeout(KEEP_ALIVE_TIMEOUT_SECONDS, TimeUnit.SECONDS)
                    .disableRetry()
                    .build());
    if (isClosed) {
      close();
    }
    return channel;
  }

  private NettyChannelBuilder secured(NettyChannelBuilder builder) {
    // An earlier version cannot allow both, so beside a node that does, it runs without TLS.
    return security == null || security.allowsPlain()
        ? builder.usePlaintext()
        : builder.useTransportSecurity().sslContext(security.forCalls());
  }

  /** Cancels the calls under way, and closes all connections. */
  @Override
  public synchronized void close() {
    isClosed = true;
    channels.values().forEach(ManagedChannel::shutdownNow);
    if (threads != null) {
      var _ = threads.shutdownGracefully();
    }
  }
}
