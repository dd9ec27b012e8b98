package io.raftkv.adapters.grpc.server;

import io.grpc.netty.shaded.io.grpc.netty.ProtocolNegotiationEvent;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandler;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.handler.codec.ByteToMessageDecoder;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/**
 * Chooses a connection's protocol by its first bytes, and then leaves the pipeline. Closes a
 * connection whose protocol is still unknown after a timeout.
 */
public abstract class FirstBytesDecoder extends ByteToMessageDecoder {
  /** The time for the first bytes, including a TLS handshake before them. */
  protected static final Duration TIMEOUT = Duration.ofSeconds(10);

  protected FirstBytesDecoder() {}

  @Override
  public void handlerAdded(ChannelHandlerContext context) {
    Runnable closeIfSilent =
        () -> {
          if (!context.isRemoved() && !knowsProtocol()) {
            var _ = context.close();
          }
        };
    var _ = context.executor().schedule(closeIfSilent, TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
  }

  /** Returns whether the protocol is known, although this decoder is still in the pipeline. */
  protected boolean knowsProtocol() {
    return false;
  }

  /**
   * Replaces this decoder with the next handler, which gets the bytes read so far.
   *
   * @param event the event with which gRPC's handlers begin. The first one came before they were
   *     there
   */
  protected final void handOver(
      ChannelHandlerContext context, ChannelHandler next, ProtocolNegotiationEvent event) {
    context.pipeline().addAfter(context.name(), null, next);
    context.fireUserEventTriggered(event);
    context.pipeline().remove(this);
  }
}
