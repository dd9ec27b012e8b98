package io.raftkv.adapters.grpc.server;

import io.grpc.netty.shaded.io.netty.channel.Channel;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.channel.ChannelInboundHandlerAdapter;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslHandler;
import io.grpc.netty.shaded.io.netty.util.AttributeKey;
import io.raftkv.application.admission.ConnectionLimit;
import java.util.Set;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/**
 * Refuses gRPC connections beyond a limit, because gRPC has no such limit. The limiter comes before
 * Netty's own handler of accepted connections.
 */
final class ConnectionLimiter extends ChannelInboundHandlerAdapter {
  /** The slot of an admitted connection. */
  static final AttributeKey<ConnectionLimit.Slot> SLOT = AttributeKey.valueOf("raftkv.place");

  private final ConnectionLimit limit;
  private final Set<Channel> open;

  /** Creates a limiter that keeps the set of open connections up to date. */
  ConnectionLimiter(ConnectionLimit limit, Set<Channel> open) {
    this.open = open;
    this.limit = limit;
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object accepted) {
    Channel connection = (Channel) accepted;
    ConnectionLimit.Slot slot = limit.admit(() -> close(connection));
    if (slot == null) {
      connection.unsafe().closeForcibly();
      return;
    }
    var _ = connection.closeFuture().addListener(_ -> slot.leave());
    slot.setSession(() -> sessionOf(connection));
    connection.attr(SLOT).set(slot);
    open.add(connection);
    var _ = connection.closeFuture().addListener(_ -> open.remove(connection));
    connection.pipeline().addLast(new FirstBytes(slot), StreamResets.installer());
    context.fireChannelRead(accepted);
  }

  private static @Nullable SSLSession sessionOf(Channel connection) {
    SslHandler tls = connection.pipeline().get(SslHandler.class);
    return tls == null ? null : tls.engine().getSession();
  }

  private static void close(Channel connection) {
    var _ = connection.close();
  }

  /** Notes the first bytes from the client, then removes itself. */
  private static final class FirstBytes extends ChannelInboundHandlerAdapter {
    private final ConnectionLimit.Slot slot;

    FirstBytes(ConnectionLimit.Slot slot) {
      this.slot = slot;
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object bytes) {
      slot.markActive();
      context.fireChannelRead(bytes);
      context.pipeline().remove(this);
    }
  }
}
