package io.raftkv.adapters.grpc.etcd.gateway;

import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.channel.ChannelOutboundHandlerAdapter;
import io.grpc.netty.shaded.io.netty.channel.ChannelPromise;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpResponse;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpResponseStatus;
import io.raftkv.application.api.admin.Standby;

/** Marks the HTTP responses of a standby, or of a demoted cluster, as stale. */
final class StandbyHeaders extends ChannelOutboundHandlerAdapter {
  private final Standby standby;

  StandbyHeaders(Standby standby) {
    this.standby = standby;
  }

  @Override
  public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
    if (message instanceof HttpResponse response && isSuccess(response.status())) {
      Standby.Status status = standby.status();
      if (!status.takesWrites()) {
        response.headers().set("X-Raft-Stale", status.role());
      }
      if (status.lag() != null) {
        response.headers().set("X-Raft-Lag-Ms", status.lag().toMillis());
      }
    }
    var _ = context.write(message, promise);
  }

  /** Excludes Netty's own responses, such as 100 and 413, which all connections share. */
  private static boolean isSuccess(HttpResponseStatus status) {
    return status.equals(HttpResponseStatus.OK)
        || status.equals(HttpResponseStatus.SWITCHING_PROTOCOLS);
  }
}
