package io.raftkv.adapters.grpc.etcd;

import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.handler.codec.DecoderResult;
import io.grpc.netty.shaded.io.netty.handler.codec.http.FullHttpMessage;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpContent;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpObjectAggregator;
import io.raftkv.adapters.grpc.RequestMemory;
import io.raftkv.application.api.ByteBudget;
import io.raftkv.application.problem.Problem;
import io.raftkv.application.problem.Problems;

/**
 * Collects the requests of one connection, and counts their bodies in the node's budget. A refused
 * request goes on at once, with an {@link EtcdFault} as its decoder result. Only the connection's
 * thread uses this class.
 */
final class JsonRequests extends HttpObjectAggregator {
  /** The largest body. Base64 takes four bytes for three. */
  private static final int BODY_BYTES_MAX = (KvService.REQUEST_BYTES_MAX + (1 << 19)) / 3 * 4;

  private final ByteBudget.Share share;
  private long unansweredBytes; // of whole requests
  private long beganNanos;

  JsonRequests(ByteBudget budget) {
    super(BODY_BYTES_MAX);
    this.share = budget.newShare();
  }

  @Override
  protected void aggregate(FullHttpMessage request, HttpContent part) throws Exception {
    super.aggregate(request, part);
    int bytes = request.content().readableBytes();
    if (bytes == part.content().readableBytes()) {
      beganNanos = System.nanoTime();
    }
    if (System.nanoTime() - beganNanos > RequestMemory.READ_TIMEOUT.toNanos()) {
      refuse(part, Problems.requestTooSlow(RequestMemory.READ_TIMEOUT));
    } else if (!share.resize(unansweredBytes + bytes)) {
      refuse(part, Problems.noMemoryForRequest());
    }
  }

  private static void refuse(HttpContent part, Problem why) {
    part.setDecoderResult(DecoderResult.failure(new EtcdFault(Faults.of(why))));
  }

  @Override
  protected void finishAggregation(FullHttpMessage request) throws Exception {
    super.finishAggregation(request);
    unansweredBytes += request.content().readableBytes();
  }

  /** Notes that all whole requests have been answered. */
  void answered() {
    unansweredBytes = 0;
    share.release();
  }

  @Override
  public void channelInactive(ChannelHandlerContext context) throws Exception {
    share.release();
    super.channelInactive(context);
  }
}
