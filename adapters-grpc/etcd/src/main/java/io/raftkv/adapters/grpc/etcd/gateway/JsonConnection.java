package io.raftkv.adapters.grpc.etcd.gateway;

import com.google.protobuf.Message;
import io.grpc.Attributes;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.buffer.Unpooled;
import io.grpc.netty.shaded.io.netty.channel.ChannelDuplexHandler;
import io.grpc.netty.shaded.io.netty.channel.ChannelFuture;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.channel.ChannelPipeline;
import io.grpc.netty.shaded.io.netty.channel.ChannelPromise;
import io.grpc.netty.shaded.io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.grpc.netty.shaded.io.netty.handler.codec.http.DefaultHttpContent;
import io.grpc.netty.shaded.io.netty.handler.codec.http.DefaultHttpResponse;
import io.grpc.netty.shaded.io.netty.handler.codec.http.FullHttpRequest;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpHeaderNames;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpMethod;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpResponse;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpResponseEncoder;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpResponseStatus;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpUtil;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpVersion;
import io.grpc.netty.shaded.io.netty.handler.codec.http.LastHttpContent;
import io.grpc.netty.shaded.io.netty.handler.codec.http.QueryStringDecoder;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslHandler;
import io.grpc.netty.shaded.io.netty.handler.timeout.IdleStateEvent;
import io.grpc.netty.shaded.io.netty.handler.timeout.IdleStateHandler;
import io.grpc.netty.shaded.io.netty.util.ReferenceCountUtil;
import io.raftkv.adapters.grpc.etcd.call.EtcdErrors;
import io.raftkv.adapters.grpc.etcd.call.EtcdException;
import io.raftkv.adapters.grpc.server.CallOrigin;
import io.raftkv.adapters.grpc.server.GrpcTlsDetection;
import io.raftkv.application.problem.Problem;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A connection to etcd's JSON gateway, over which a client calls methods one after the other, by
 * HTTP/1.1.
 */
public final class JsonConnection extends ChannelDuplexHandler {
  /** The time after which a connection without a call is closed. */
  private static final int IDLE_SECONDS = 120;

  /** The number of requests that may wait for the response to an earlier one. */
  private static final int WAITING_MAX = 16;

  /** The largest body that the connection's own thread parses. */
  private static final int QUICK_BYTES = 32 << 10;

  private static final String BAD_REQUEST =
      EtcdJson.error(Status.INVALID_ARGUMENT.withDescription("bad request"));
  private static final String UNKNOWN_HOST =
      EtcdJson.error(
          Status.PERMISSION_DENIED.withDescription(
              "the server does not allow this host name; use TLS, or a name of its host whitelist"));

  private static final List<String> HEADERS =
      Stream.concat(
              Stream.of(
                  "authorization",
                  "token",
                  "x-api-key",
                  "hasleader",
                  "x-request-id",
                  "traceparent"),
              CallOrigin.PROXY_HEADERS.stream())
          .toList();

  private final JsonServer server;
  private final JsonRequests requests;
  private final CorsHeaders cors = new CorsHeaders();
  private final Queue<FullHttpRequest> waiting = new ArrayDeque<>();
  private @Nullable Exchange<?, ?> current;
  private boolean responding; // from a request until its response has left
  private boolean closing;
  private boolean isHead; // whether the response must have no body

  private JsonConnection(JsonServer server) {
    this.server = server;
    this.requests = new JsonRequests(server.requestMemory(), server.maxBodyBytes());
  }

  /** Adds the handlers of a connection that speaks HTTP/1.1. */
  public static void addTo(ChannelPipeline pipeline, JsonServer server) {
    JsonConnection connection = new JsonConnection(server);
    pipeline.addLast(
        new UnfoldedRequestDecoder(),
        new HttpResponseEncoder(),
        new StandbyHeaders(server.standby()),
        connection.requests,
        connection.cors,
        new IdleStateHandler(0, 0, IDLE_SECONDS),
        connection);
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) {
    if (!(message instanceof FullHttpRequest request)) {
      ReferenceCountUtil.release(message); // the rest of a refused body
    } else if (!responding) {
      handle(context, request);
    } else if (waiting.size() < WAITING_MAX) {
      waiting.add(request);
    } else {
      request.release();
      var _ = context.close();
    }
  }

  private void handle(ChannelHandlerContext context, FullHttpRequest request) {
    responding = true;
    isHead = request.method().equals(HttpMethod.HEAD);
    try {
      route(context, request);
    } finally {
      request.release();
    }
  }

  /** Starts the call that the request names, or responds at once. */
  private void route(ChannelHandlerContext context, FullHttpRequest request) {
    boolean keepsAlive = HttpUtil.isKeepAlive(request) && !closing;
    String path = path(request);
    MethodDescriptor<?, ?> method =
        path == null || !server.hasGateway() ? null : JsonRoutes.method(path);
    String origin = request.headers().get(HttpHeaderNames.ORIGIN);
    boolean isAllowedPage = origin != null && server.allowsOrigin(origin);
    cors.allow(isAllowedPage ? origin : null);
    if (request.decoderResult().cause() instanceof EtcdException refusal) {
      respond(context, keepsAlive, 503, EtcdJson.error(refusal.status()));
    } else if (request.decoderResult().isFailure() || path == null) {
      respond(context, false, 400, BAD_REQUEST);
    } else if (context.pipeline().get(SslHandler.class) == null
        && !server.allowsHost(request.headers().get(HttpHeaderNames.HOST, ""))) {
      respond(context, keepsAlive, 421, UNKNOWN_HOST);
    } else if (method != null && JsonWebSocket.accepts(context, request, method, isAllowedPage)) {
      if (!waiting.isEmpty() || !JsonWebSocket.open(context, request, method, server)) {
        respond(context, false, 400, BAD_REQUEST);
      }
    } else if (isAllowedPage && request.method().equals(HttpMethod.OPTIONS)) {
      respond(context, keepsAlive, 200, "");
    } else if (origin != null && !isAllowedPage) {
      // A page of any site could otherwise make a browser write to a store without credentials.
      respond(
          context,
          keepsAlive,
          403,
          EtcdJson.error(
              Status.PERMISSION_DENIED.withDescription("browsers may not call this API")));
    } else if (method == null) {
      respond(context, keepsAlive, page(context, request, path));
    } else if (!request.method().equals(HttpMethod.POST)) {
      respond(
          context,
          keepsAlive,
          405,
          EtcdJson.error(Status.UNIMPLEMENTED.withDescription("Method Not Allowed")));
    } else {
      current = new Exchange<>(context, attributes(context, request), method, keepsAlive);
      current.start(request);
    }
  }

  private JsonServer.Page page(
      ChannelHandlerContext context, FullHttpRequest request, String path) {
    Problem refusal =
        server.refusalOf(
            path, CallOrigin.arrivalOf(attributes(context, request), headers(request)));
    if (refusal != null) {
      return new JsonServer.Page(403, JsonServer.JSON, EtcdJson.error(EtcdErrors.of(refusal)));
    }
    JsonServer.Page page =
        request.method().equals(HttpMethod.GET) ? server.page(path, query(request)) : null;
    return page == null ? JsonServer.NOT_FOUND : page;
  }

  /** Returns the decoded path; null if it has a broken escape. */
  private static @Nullable String path(FullHttpRequest request) {
    try {
      return new QueryStringDecoder(request.uri()).path();
    } catch (IllegalArgumentException _) {
      return null;
    }
  }

  /** Returns the decoded parameters; none if they have a broken escape. */
  private static Map<String, List<String>> query(FullHttpRequest request) {
    try {
      return new QueryStringDecoder(request.uri()).parameters();
    } catch (IllegalArgumentException _) {
      return Map.of();
    }
  }

  private void respond(ChannelHandlerContext context, boolean keepsAlive, int status, String json) {
    respond(context, keepsAlive, new JsonServer.Page(status, JsonServer.JSON, json));
  }

  private void respond(ChannelHandlerContext context, boolean keepsAlive, JsonServer.Page page) {
    DefaultFullHttpResponse response =
        new DefaultFullHttpResponse(
            HttpVersion.HTTP_1_1, HttpResponseStatus.valueOf(page.status()), bytes(page.content()));
    HttpUtil.setContentLength(response, response.content().readableBytes());
    if (isHead) {
      response.content().clear();
    }
    response.headers().set(HttpHeaderNames.CONTENT_TYPE, page.type());
    HttpUtil.setKeepAlive(response, keepsAlive);
    var _ =
        context
            .writeAndFlush(response)
            .addListener(written -> next(context, keepsAlive && written.isSuccess()));
  }

  private static ByteBuf bytes(String text) {
    return Unpooled.wrappedBuffer(text.getBytes(StandardCharsets.UTF_8));
  }

  /**
   * Goes on after a response has left. The next request waits until then, so that a client that
   * reads nothing holds only one response.
   */
  private void next(ChannelHandlerContext context, boolean keepsAlive) {
    if (!keepsAlive) {
      var _ = context.close();
      return;
    }
    current = null;
    responding = false;
    requests.answered();
    if (!waiting.isEmpty()) {
      handle(context, waiting.remove());
    }
  }

  @Override
  public void channelWritabilityChanged(ChannelHandlerContext context) {
    if (current != null && context.channel().isWritable()) {
      current.call.ready();
    }
    context.fireChannelWritabilityChanged();
  }

  @Override
  public void userEventTriggered(ChannelHandlerContext context, Object event) {
    if (event instanceof IdleStateEvent && (current == null || current.hasEnded)) {
      var _ = context.close();
    }
    context.fireUserEventTriggered(event);
  }

  @Override
  public void channelInactive(ChannelHandlerContext context) {
    waiting.forEach(FullHttpRequest::release);
    waiting.clear();
    if (current != null) {
      current.call.cancel();
      current.only.discard();
      ReferenceCountUtil.release(current.unparsed.getAndSet(null));
    }
    context.fireChannelInactive();
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable broken) {
    var _ = context.close();
  }

  /** Closes the connection after the call under way, since the server stops. */
  @Override
  public void close(ChannelHandlerContext context, ChannelPromise promise) {
    if (current == null || closing) {
      var _ = context.close(promise);
    } else {
      closing = true;
      current.keepsAlive = false;
    }
  }

  /** Returns the addresses and the TLS session of a connection, and the request's host. */
  static Attributes attributes(ChannelHandlerContext context, FullHttpRequest request) {
    Attributes.Builder attributes =
        GrpcTlsDetection.attributesOf(context.channel()).toBuilder()
            .set(Grpc.TRANSPORT_ATTR_REMOTE_ADDR, context.channel().remoteAddress())
            .set(Grpc.TRANSPORT_ATTR_LOCAL_ADDR, context.channel().localAddress());
    String host = request.headers().get(HttpHeaderNames.HOST);
    if (host != null) {
      attributes.set(CallOrigin.HOST, host);
    }
    SslHandler tls = context.pipeline().get(SslHandler.class);
    if (tls != null) {
      attributes.set(Grpc.TRANSPORT_ATTR_SSL_SESSION, tls.engine().getSession());
    }
    return attributes.build();
  }

  /** Returns the headers of a request that its call gets. */
  static Metadata headers(FullHttpRequest request) {
    Metadata headers = new Metadata();
    for (String name : HEADERS) {
      for (String value : request.headers().getAll(name)) {
        headers.put(Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER), value);
      }
    }
    return headers;
  }

  /** A request and its response. */
  private final class Exchange<Q, R> implements JsonCall.Response {
    private final ChannelHandlerContext context;
    private final MethodDescriptor<Q, R> method;
    private final JsonCall<Q, R> call;
    private final AtomicReference<@Nullable ByteBuf> unparsed = new AtomicReference<>();
    private boolean keepsAlive;
    private JsonBody only; // the message of a response that has just one
    private boolean hasEnded;
    private boolean begun;

    Exchange(
        ChannelHandlerContext context,
        Attributes attributes,
        MethodDescriptor<Q, R> method,
        boolean keepsAlive) {
      this.context = context;
      this.method = method;
      this.keepsAlive = keepsAlive;
      this.only = new JsonBody(context.alloc());
      this.call = new JsonCall<>(method, context.executor(), attributes, "", this);
    }

    void start(FullHttpRequest request) {
      Metadata headers = headers(request);
      boolean isQuick = request.content().readableBytes() <= QUICK_BYTES;
      unparsed.set(request.content().retain());
      var _ =
          CompletableFuture.supplyAsync(this::parse, isQuick ? Runnable::run : server.parser())
              .whenCompleteAsync(
                  (messages, error) -> {
                    if (error != null) {
                      fail(error.getCause());
                    } else if (!call.isCancelled()) {
                      start(headers, messages);
                    }
                  },
                  isQuick ? Runnable::run : context.executor());
    }

    private void start(Metadata headers, List<Message> messages) {
      try {
        call.start(server.handler(method.getFullMethodName()), headers);
        call.receive(messages, true);
      } catch (RuntimeException error) {
        fail(error);
      }
    }

    /** Returns the messages of the body; none if the client has gone. For any thread. */
    private List<Message> parse() {
      ByteBuf body = unparsed.getAndSet(null);
      if (body == null) {
        return List.of();
      }
      try {
        return EtcdJson.parse(
            body.toString(StandardCharsets.UTF_8),
            call.prototype(),
            !method.getType().clientSendsOneMessage());
      } finally {
        body.release();
      }
    }

    private void fail(@Nullable Throwable error) {
      if (error instanceof EtcdException refusal && !call.isCancelled()) {
        end(refusal.status(), () -> {});
      } else {
        var _ = context.close();
      }
    }

    @Override
    public boolean isReady() {
      return context.channel().isWritable();
    }

    @Override
    public JsonBody newBody() {
      return new JsonBody(context.alloc());
    }

    @Override
    public void send(JsonBody body) {
      only = body;
    }

    @Override
    public void send(String json) {
      begin();
      var _ = context.writeAndFlush(new DefaultHttpContent(bytes(EtcdJson.result(json) + "\n")));
    }

    private void begin() {
      if (!begun) {
        begun = true;
        HttpResponse head = new DefaultHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.OK);
        head.headers().set(HttpHeaderNames.CONTENT_TYPE, "application/json");
        HttpUtil.setTransferEncodingChunked(head, true);
        HttpUtil.setKeepAlive(head, keepsAlive);
        var _ = context.write(head);
      }
    }

    @Override
    public void end(Status status, Runnable sent) {
      hasEnded = true;
      var _ =
          last(status)
              .addListener(
                  written -> {
                    sent.run();
                    next(context, keepsAlive && written.isSuccess());
                  });
    }

    private ChannelFuture last(Status status) {
      if (begun) {
        if (!status.isOk()) {
          var _ = context.write(new DefaultHttpContent(bytes(EtcdJson.lateError(status) + "\n")));
        }
        return context.writeAndFlush(LastHttpContent.EMPTY_LAST_CONTENT);
      }
      if (!status.isOk()) {
        only.discard();
        only.append(EtcdJson.error(status));
      }
      return only.send(context, JsonServer.httpStatus(status), keepsAlive);
    }
  }
}
