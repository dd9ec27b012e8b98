package io.raftkv.adapters.grpc.etcd.gateway;

import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.channel.ChannelOutboundHandlerAdapter;
import io.grpc.netty.shaded.io.netty.channel.ChannelPromise;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpHeaderNames;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpResponse;
import org.jspecify.annotations.Nullable;

/**
 * Lets a web page read the response to its request. Only the connection's thread uses this class.
 */
final class CorsHeaders extends ChannelOutboundHandlerAdapter {
  private @Nullable String origin;

  /** Sets the origin that may read the next response; null for none. */
  void allow(@Nullable String origin) {
    this.origin = origin;
  }

  @Override
  public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
    if (origin != null && message instanceof HttpResponse response) {
      response
          .headers()
          .set(HttpHeaderNames.ACCESS_CONTROL_ALLOW_ORIGIN, origin)
          .set(HttpHeaderNames.ACCESS_CONTROL_ALLOW_HEADERS, "authorization, content-type")
          .set(HttpHeaderNames.VARY, HttpHeaderNames.ORIGIN);
    }
    var _ = context.write(message, promise);
  }
}
