package io.raftkv.adapters.grpc.etcd.gateway;

import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.channel.ChannelPipeline;
import io.grpc.netty.shaded.io.netty.handler.codec.DecoderResult;
import io.grpc.netty.shaded.io.netty.handler.codec.http.DefaultLastHttpContent;
import io.grpc.netty.shaded.io.netty.handler.codec.http.FullHttpMessage;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpContent;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpMessage;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpObjectAggregator;
import io.grpc.netty.shaded.io.netty.handler.codec.http.LastHttpContent;
import io.raftkv.adapters.grpc.etcd.call.EtcdErrors;
import io.raftkv.adapters.grpc.etcd.call.EtcdException;
import io.raftkv.adapters.grpc.server.RequestMemory;
import io.raftkv.application.budget.ByteBudget;
import io.raftkv.application.problem.Problem;
import io.raftkv.application.problem.Problems;
import java.util.ArrayDeque;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Collects the HTTP requests of one connection to the JSON gateway, and counts their bodies in the
 * node's budget. A refused request goes on at once, with an {@link EtcdException} as its decoder
 * result. Only the connection's thread uses this class.
 */
final class JsonRequests extends HttpObjectAggregator {
  private final ByteBudget.Share share;
  private final Queue<Integer> unanswered = new ArrayDeque<>(); // the sizes of whole requests
  private long unansweredBytes;
  private int arrivingBytes;
  private @Nullable Future<?> timeout;

  JsonRequests(ByteBudget budget, int maxBodyBytes) {
    super(maxBodyBytes);
    this.share = budget.newShare();
  }

  @Override
  protected void aggregate(FullHttpMessage request, HttpContent part) throws Exception {
    super.aggregate(request, part);
    arrivingBytes = request.content().readableBytes();
    if (!part.content().isReadable()) {
      return; // the empty last part is a constant, which cannot carry a refusal
    }
    if (!share.resize(unansweredBytes + arrivingBytes)) {
      refuse(part, Problems.noMemoryForRequest());
    } else if (timeout == null && !(part instanceof LastHttpContent)) {
      long millis = RequestMemory.READ_TIMEOUT.toMillis();
      timeout = ctx().executor().schedule(this::giveUp, millis, TimeUnit.MILLISECONDS);
    }
  }

  @Override
  protected @Nullable Object newContinueResponse(
      HttpMessage head, int bytesMax, ChannelPipeline pipeline) {
    return mayRespond() ? super.newContinueResponse(head, bytesMax, pipeline) : null;
  }

  @Override
  protected void handleOversizedMessage(ChannelHandlerContext context, HttpMessage head)
      throws Exception {
    if (mayRespond()) {
      super.handleOversizedMessage(context, head);
    } else {
      var _ = context.close();
    }
  }

  /**
   * Returns whether the aggregator may send a response of its own, such as 413. The response must
   * not overtake that of an earlier request, nor pile up for a client that reads nothing.
   */
  private boolean mayRespond() {
    return unanswered.isEmpty() && ctx().channel().isWritable();
  }

  /** Ends the arriving request as a refused one. */
  private @Nullable Void giveUp() throws Exception {
    HttpContent end = new DefaultLastHttpContent();
    refuse(end, Problems.requestTooSlow(RequestMemory.READ_TIMEOUT));
    channelRead(ctx(), end);
    return null;
  }

  private void stopTimer() {
    if (timeout != null) {
      timeout.cancel(false);
      timeout = null;
    }
  }

  private static void refuse(HttpContent part, Problem why) {
    part.setDecoderResult(DecoderResult.failure(new EtcdException(EtcdErrors.of(why))));
  }

  @Override
  protected void finishAggregation(FullHttpMessage request) throws Exception {
    super.finishAggregation(request);
    stopTimer();
    unanswered.add(arrivingBytes);
    unansweredBytes += arrivingBytes;
    arrivingBytes = 0;
  }

  /** Notes that the oldest whole request has been answered. */
  void answered() {
    unansweredBytes -= Objects.requireNonNullElse(unanswered.poll(), 0);
    var _ = share.resize(unansweredBytes + arrivingBytes);
  }

  @Override
  public void handlerRemoved(ChannelHandlerContext context) throws Exception {
    stopTimer();
    unanswered.clear();
    unansweredBytes = 0;
    arrivingBytes = 0;
    share.release();
    super.handlerRemoved(context);
  }
}
