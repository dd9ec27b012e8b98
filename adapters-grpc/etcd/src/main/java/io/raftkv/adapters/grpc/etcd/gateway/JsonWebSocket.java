package io.raftkv.adapters.grpc.etcd.gateway;

import io.grpc.Attributes;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.netty.shaded.io.netty.buffer.Unpooled;
import io.grpc.netty.shaded.io.netty.channel.Channel;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.channel.ChannelInboundHandlerAdapter;
import io.grpc.netty.shaded.io.netty.handler.codec.http.FullHttpRequest;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpHeaderNames;
import io.grpc.netty.shaded.io.netty.handler.codec.http.websocketx.BinaryWebSocketFrame;
import io.grpc.netty.shaded.io.netty.handler.codec.http.websocketx.CloseWebSocketFrame;
import io.grpc.netty.shaded.io.netty.handler.codec.http.websocketx.PingWebSocketFrame;
import io.grpc.netty.shaded.io.netty.handler.codec.http.websocketx.PongWebSocketFrame;
import io.grpc.netty.shaded.io.netty.handler.codec.http.websocketx.TextWebSocketFrame;
import io.grpc.netty.shaded.io.netty.handler.codec.http.websocketx.WebSocketCloseStatus;
import io.grpc.netty.shaded.io.netty.handler.codec.http.websocketx.WebSocketFrame;
import io.grpc.netty.shaded.io.netty.handler.codec.http.websocketx.WebSocketFrameAggregator;
import io.grpc.netty.shaded.io.netty.handler.codec.http.websocketx.WebSocketHandshakeException;
import io.grpc.netty.shaded.io.netty.handler.codec.http.websocketx.WebSocketServerHandshaker13;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslHandler;
import io.grpc.netty.shaded.io.netty.handler.timeout.IdleStateEvent;
import io.grpc.netty.shaded.io.netty.util.ReferenceCountUtil;
import io.raftkv.adapters.grpc.etcd.call.EtcdErrors;
import io.raftkv.adapters.grpc.etcd.call.EtcdException;
import io.raftkv.adapters.grpc.server.CallAdmission;
import io.raftkv.application.budget.ByteBudget;
import io.raftkv.application.problem.Problems;
import java.nio.charset.StandardCharsets;
import java.util.regex.Pattern;

/**
 * A WebSocket of etcd's JSON gateway. It carries one call whose response is a stream, with one JSON
 * object in each message. Only the connection's thread uses this class.
 */
final class JsonWebSocket extends ChannelInboundHandlerAdapter implements JsonCall.Response {
  /** The longest request. No budget counts a message while it arrives, so it must be small. */
  private static final int MESSAGE_BYTES_MAX = 16 << 10;

  /** The memory of a parsed request besides its keys. */
  private static final int PARSED_BYTES = 128;

  /** The subprotocol after which a client that cannot set headers names its token. */
  private static final String BEARER = "Bearer";

  /** The hosts that no site can claim by changing its DNS records. */
  private static final Pattern LITERAL_HOST =
      Pattern.compile("(localhost|[0-9.]+|\\[[0-9a-fA-F:.]+])(:\\d+)?");

  private final Channel channel;
  private final JsonCall<?, ?> call;
  private final ByteBudget.Share share;
  private long waitingBytes;
  private boolean hasEnded;

  private JsonWebSocket(
      ChannelHandlerContext context,
      Attributes attributes,
      MethodDescriptor<?, ?> method,
      ByteBudget budget) {
    channel = context.channel();
    share = budget.newShare();
    call = new JsonCall<>(method, context.executor(), attributes, "", this);
  }

  /** Returns whether the request asks for a WebSocket, and may have one. */
  static boolean accepts(
      ChannelHandlerContext context,
      FullHttpRequest request,
      MethodDescriptor<?, ?> method,
      boolean isAllowedPage) {
    if (method.getType().serverSendsOneMessage()
        || !request.headers().contains(HttpHeaderNames.UPGRADE, "websocket", true)) {
      return false;
    }
    // Some libraries always name the server as the origin. No page comes from this port.
    String origin = request.headers().get(HttpHeaderNames.ORIGIN);
    String host = request.headers().get(HttpHeaderNames.HOST, "");
    if (origin == null || isAllowedPage) {
      return true;
    }
    return context.pipeline().get(SslHandler.class) == null
        ? origin.equals("http://" + host) && LITERAL_HOST.matcher(host).matches()
        : origin.equals("https://" + host);
  }

  /**
   * Takes the connection over from the context's handler, and starts the call.
   *
   * @return false if the handshake is malformed; nothing has changed then
   */
  static boolean open(
      ChannelHandlerContext context,
      FullHttpRequest request,
      MethodDescriptor<?, ?> method,
      JsonServer server) {
    try {
      var _ =
          new WebSocketServerHandshaker13(request.uri(), BEARER, false, MESSAGE_BYTES_MAX)
              .handshake(context.channel(), request);
    } catch (WebSocketHandshakeException _) {
      return false;
    }
    Metadata headers = JsonConnection.headers(request);
    String protocols = request.headers().get(HttpHeaderNames.SEC_WEBSOCKET_PROTOCOL, "");
    if (protocols.startsWith(BEARER + ",")) {
      headers.put(CallAdmission.AUTHORIZATION, protocols.substring(BEARER.length() + 1).strip());
    }
    JsonWebSocket socket =
        new JsonWebSocket(
            context, JsonConnection.attributes(context, request), method, server.requestMemory());
    context
        .pipeline()
        .addLast(new WebSocketFrameAggregator(MESSAGE_BYTES_MAX), socket)
        .remove(context.handler());
    socket.call.start(server.handler(method.getFullMethodName()), headers);
    return true;
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) {
    try {
      if (!hasEnded && message instanceof WebSocketFrame frame) {
        handle(frame);
      }
    } catch (EtcdException error) {
      call.cancel();
      end(error.status(), () -> {});
    } finally {
      ReferenceCountUtil.release(message);
    }
  }

  private void handle(WebSocketFrame frame) {
    if (frame instanceof TextWebSocketFrame || frame instanceof BinaryWebSocketFrame) {
      waitingBytes += PARSED_BYTES + frame.content().readableBytes();
      if (!share.resize(waitingBytes)) {
        throw new EtcdException(EtcdErrors.of(Problems.noMemoryForRequest()));
      }
      channel.config().setAutoRead(waitingBytes <= ByteBudget.SMALL_BYTES);
      call.receive(
          EtcdJson.parse(frame.content().toString(StandardCharsets.UTF_8), call.prototype(), false),
          call.getMethodDescriptor().getType().clientSendsOneMessage());
    } else if (frame instanceof CloseWebSocketFrame) {
      call.cancel();
      end(Status.OK, () -> {});
    } else if (frame instanceof PingWebSocketFrame && channel.isWritable()) {
      var _ = channel.writeAndFlush(new PongWebSocketFrame(frame.content().retain()));
    }
  }

  @Override
  public void drained() {
    waitingBytes = 0;
    share.release();
    channel.config().setAutoRead(true);
  }

  @Override
  public boolean isReady() {
    return channel.isWritable();
  }

  @Override
  public JsonBody newBody() {
    throw new IllegalStateException("a WebSocket carries only streams");
  }

  @Override
  public void send(JsonBody body) {
    throw new IllegalStateException("a WebSocket carries only streams");
  }

  @Override
  public void send(String json) {
    sendText(EtcdJson.result(json));
  }

  private void sendText(String text) {
    var _ =
        channel.writeAndFlush(
            new TextWebSocketFrame(Unpooled.wrappedBuffer(text.getBytes(StandardCharsets.UTF_8))));
  }

  @Override
  public void end(Status status, Runnable sent) {
    hasEnded = true;
    if (!status.isOk()) {
      sendText(EtcdJson.lateError(status));
    }
    var _ =
        channel
            .writeAndFlush(new CloseWebSocketFrame(WebSocketCloseStatus.NORMAL_CLOSURE))
            .addListener(
                _ -> {
                  sent.run();
                  var _ = channel.close();
                });
  }

  @Override
  public void channelWritabilityChanged(ChannelHandlerContext context) {
    if (channel.isWritable()) {
      call.ready();
    }
  }

  @Override
  public void userEventTriggered(ChannelHandlerContext context, Object event) {
    if (event instanceof IdleStateEvent && hasEnded) { // the client does not read the end
      var _ = context.close();
    }
  }

  @Override
  public void channelInactive(ChannelHandlerContext context) {
    call.cancel();
    share.release();
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable broken) {
    var _ = context.close();
  }
}
