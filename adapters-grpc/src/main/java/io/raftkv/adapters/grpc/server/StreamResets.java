package io.raftkv.adapters.grpc.server;

import io.grpc.netty.shaded.io.netty.channel.ChannelHandler;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.channel.ChannelInboundHandlerAdapter;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2ConnectionAdapter;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2Error;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2Exception;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2Stream;
import java.util.concurrent.TimeUnit;

/**
 * Resets the streams of a connection whose response has ended before their request, as RFC 9113,
 * section 8.1 allows. gRPC leaves that to the client, but Go's client just drops a body that waits
 * for flow control. Such streams would add up to the connection's limit. For one event loop.
 */
final class StreamResets extends Http2ConnectionAdapter {
  /** The time in which most clients end their streams themselves. */
  private static final long DELAY_MILLIS = 100;

  private final ChannelHandlerContext context;
  private final Http2ConnectionHandler http2;
  private boolean hasTimer;

  private StreamResets(ChannelHandlerContext context) {
    this.context = context;
    http2 = (Http2ConnectionHandler) context.handler();
  }

  /** Returns a handler for a new connection, which waits until that speaks HTTP/2. */
  static ChannelHandler installer() {
    return new ChannelInboundHandlerAdapter() {
      @Override
      public void channelRead(ChannelHandlerContext own, Object bytes) {
        own.fireChannelRead(bytes);
        ChannelHandlerContext grpc = own.pipeline().context(Http2ConnectionHandler.class);
        if (grpc != null && !own.isRemoved()) {
          StreamResets resets = new StreamResets(grpc);
          resets.http2.connection().addListener(resets);
          own.pipeline().remove(this);
        }
      }
    };
  }

  @Override
  public void onStreamHalfClosed(Http2Stream stream) {
    if (!hasTimer && stream.state() == Http2Stream.State.HALF_CLOSED_LOCAL) {
      hasTimer = true;
      var _ = context.executor().schedule(this::resetAll, DELAY_MILLIS, TimeUnit.MILLISECONDS);
    }
  }

  private void resetAll() {
    hasTimer = false;
    try {
      http2
          .connection()
          .forEachActiveStream(
              stream -> {
                if (stream.state() == Http2Stream.State.HALF_CLOSED_LOCAL) {
                  var _ =
                      http2.resetStream(
                          context, stream.id(), Http2Error.NO_ERROR.code(), context.newPromise());
                }
                return true;
              });
    } catch (Http2Exception error) {
      http2.onError(context, true, error);
    }
    context.flush();
  }
}
