package io.raftkv.adapters.grpc.etcd.gateway;

import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.channel.ChannelPipeline;
import io.grpc.netty.shaded.io.netty.handler.codec.DecoderResult;
import io.grpc.netty.shaded.io.netty.handler.codec.http.DefaultLastHttpContent;
import io.grpc.netty.shaded.io.netty.handler.codec.http.FullHttpMessage;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpContent;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpMessage;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpObjectAggregator;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpUtil;
import io.grpc.netty.shaded.io.netty.handler.codec.http.LastHttpContent;
import io.raftkv.adapters.grpc.etcd.call.EtcdErrors;
import io.raftkv.adapters.grpc.etcd.call.EtcdException;
import io.raftkv.adapters.grpc.server.RequestMemory;
import io.raftkv.application.budget.BodyTurn;
import io.raftkv.application.budget.ByteBudget;
import io.raftkv.application.fairness.ClientId;
import io.raftkv.application.problem.Problem;
import io.raftkv.application.problem.Problems;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Collects the HTTP requests of one connection to the JSON gateway, and counts their bodies in the
 * node's budget. The connection is not read while a large body waits for its {@link BodyTurn}. A
 * refused request goes on at once, with an {@link EtcdException} as its decoder result. Only the
 * connection's thread uses this class.
 */
final class JsonRequests extends HttpObjectAggregator {
  /** The largest body that needs no turn. */
  private static final int UNASKED_BYTES = 32 << 10;

  private final ByteBudget budget;
  private final ByteBudget.Share share; // for the bytes without a turn
  private final Queue<Body> unanswered = new ArrayDeque<>();
  private Body arriving = new Body();
  private @Nullable Future<?> timeout;

  JsonRequests(ByteBudget budget, int maxBodyBytes) {
    super(maxBodyBytes);
    this.budget = budget;
    this.share = budget.newShare();
  }

  /** The memory of one request. */
  private final class Body implements BodyTurn.Listener {
    private int bytes;
    private int bytesBeforeTurn;
    private @Nullable BodyTurn turn;
    private boolean hasBegun;

    boolean waits() {
      return turn != null && !hasBegun;
    }

    int bytesWithoutTurn() {
      return hasBegun ? bytesBeforeTurn : bytes;
    }

    @Override
    public void begun() {
      later(
          () -> {
            hasBegun = true;
            var _ = count();
            startTimer();
            ctx().channel().config().setAutoRead(true);
          });
    }

    @Override
    public void refused() {
      later(() -> giveUp(Problems.noMemoryForRequest()));
    }

    @Override
    public void stalled() {
      later(() -> giveUp(Problems.requestStalled()));
    }

    private void later(Runnable step) {
      try {
        ctx()
            .executor()
            .execute(
                () -> {
                  if (equals(arriving)) {
                    step.run();
                  }
                });
      } catch (RejectedExecutionException _) {
        // The server has stopped, and has closed the connection.
      }
    }

    void release() {
      if (turn != null) {
        turn.end();
        turn = null;
      }
    }
  }

  @Override
  protected void aggregate(FullHttpMessage request, HttpContent part) throws Exception {
    super.aggregate(request, part);
    arriving.bytes = request.content().readableBytes();
    if (!part.content().isReadable()) {
      return; // the empty last part is a constant, which cannot carry a refusal
    }
    if (!count()) {
      refuse(part, Problems.noMemoryForRequest());
    } else if (arriving.turn != null) {
      arriving.turn.progressed();
    } else if (!(part instanceof LastHttpContent)) {
      awaitRest(HttpUtil.getContentLength(request, (long) maxContentLength()));
    }
  }

  private boolean count() {
    long bytes = arriving.bytesWithoutTurn();
    for (Body body : unanswered) {
      bytes += body.bytesWithoutTurn();
    }
    return share.resize(bytes);
  }

  /**
   * Continues with a body that has not come in one piece.
   *
   * @param expectedBytes its length, or the greatest one if the client has not named it
   */
  private void awaitRest(long expectedBytes) {
    if (arriving.bytes <= ByteBudget.SMALL_BYTES || expectedBytes <= UNASKED_BYTES) {
      startTimer();
      return;
    }
    stopTimer(); // the wait is not the client's fault
    ctx().channel().config().setAutoRead(false);
    arriving.bytesBeforeTurn = arriving.bytes;
    ClientId client = RequestMemory.clientOf(ctx().channel());
    arriving.turn = budget.awaitTurn(client, expectedBytes - arriving.bytes, arriving);
  }

  @Override
  public void channelReadComplete(ChannelHandlerContext context) throws Exception {
    if (arriving.waits()) {
      context.fireChannelReadComplete(); // the aggregator would ask for more
    } else {
      super.channelReadComplete(context);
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
    stopTimer();
    arriving.release(); // a body without a stated length has grown too large
    arriving = new Body();
    context.channel().config().setAutoRead(true);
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
  private void giveUp(Problem why) {
    HttpContent end = new DefaultLastHttpContent();
    refuse(end, why);
    try {
      channelRead(ctx(), end);
    } catch (Exception e) {
      ctx().fireExceptionCaught(e);
    }
  }

  private void startTimer() {
    if (timeout == null) {
      Duration limit = RequestMemory.READ_TIMEOUT;
      timeout =
          ctx()
              .executor()
              .schedule(
                  () -> giveUp(Problems.requestTooSlow(limit)),
                  limit.toMillis(),
                  TimeUnit.MILLISECONDS);
    }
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
    if (arriving.waits()) { // the rest had left the client already, or the request is refused
      arriving.release();
      ctx().channel().config().setAutoRead(true);
    } else if (arriving.turn != null) {
      arriving.turn.arrived((long) arriving.bytes - arriving.bytesBeforeTurn);
    }
    unanswered.add(arriving);
    arriving = new Body();
  }

  /** Notes that the oldest whole request has been answered. */
  void answered() {
    Body body = unanswered.poll();
    if (body != null) {
      body.release();
    }
    var _ = count();
  }

  @Override
  public void handlerRemoved(ChannelHandlerContext context) throws Exception {
    stopTimer();
    unanswered.forEach(Body::release);
    unanswered.clear();
    arriving.release();
    arriving = new Body();
    share.release();
    super.handlerRemoved(context);
  }
}
