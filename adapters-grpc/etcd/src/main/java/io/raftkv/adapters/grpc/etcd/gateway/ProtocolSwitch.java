package io.raftkv.adapters.grpc.etcd.gateway;

import io.grpc.Attributes;
import io.grpc.Grpc;
import io.grpc.netty.shaded.io.grpc.netty.GrpcHttp2ConnectionHandler;
import io.grpc.netty.shaded.io.grpc.netty.InternalProtocolNegotiationEvent;
import io.grpc.netty.shaded.io.grpc.netty.InternalProtocolNegotiator;
import io.grpc.netty.shaded.io.grpc.netty.InternalProtocolNegotiators;
import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandler;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.channel.ChannelPipeline;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContext;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslHandler;
import io.grpc.netty.shaded.io.netty.util.AsciiString;
import io.raftkv.adapters.grpc.server.FirstBytesDecoder;
import io.raftkv.adapters.grpc.server.GrpcTlsDetection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Decides by the first bytes of a connection whether the client speaks HTTP/2, as gRPC does, or
 * HTTP/1.1. Afterwards the switch is no longer in the way, so it costs a call nothing.
 *
 * <p>gRPC marks the classes for its negotiation of protocols as internal. A new version that
 * changes them does not compile.
 */
public final class ProtocolSwitch implements InternalProtocolNegotiator.ProtocolNegotiator {
  /** The beginning of each HTTP/2 connection. No method of HTTP/1.1 has this name. */
  private static final byte[] HTTP_2 = {'P', 'R', 'I'};

  /** The bytes from which a connection no longer waits, since no budget counts them. */
  private static final int WAITING_BYTES_MAX = 1024;

  private final @Nullable CompletableFuture<?> ready;
  private final @Nullable SslContext tls;
  private final Consumer<ChannelPipeline> http1;

  /**
   * Creates a switch.
   *
   * @param tls the context for new connections; null for plain ones
   * @param http1 adds the handlers for a connection that speaks HTTP/1.1
   * @param ready completes when gRPC may greet its clients. Until then, they call other nodes or
   *     wait. Null for a port without gRPC
   */
  public ProtocolSwitch(
      @Nullable SslContext tls,
      Consumer<ChannelPipeline> http1,
      @Nullable CompletableFuture<?> ready) {
    this.ready = ready;
    this.tls = tls;
    this.http1 = http1;
  }

  @Override
  public AsciiString scheme() {
    return AsciiString.of(tls == null ? "http" : "https");
  }

  @Override
  public ChannelHandler newHandler(GrpcHttp2ConnectionHandler grpc) {
    return new FirstBytes(grpc);
  }

  @Override
  public void close() {
    // There is nothing to close.
  }

  private final class FirstBytes extends FirstBytesDecoder {
    private final GrpcHttp2ConnectionHandler grpc;
    private boolean isWaiting;

    FirstBytes(GrpcHttp2ConnectionHandler grpc) {
      this.grpc = grpc;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
      if (tls != null) {
        SslHandler handler = tls.newHandler(context.alloc());
        handler.setHandshakeTimeout(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
        context.pipeline().addBefore(context.name(), null, handler);
      }
      super.handlerAdded(context);
    }

    @Override
    protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
      for (int i = 0; i < HTTP_2.length; i++) {
        if (i == in.readableBytes()) {
          return; // too short to tell
        }
        if (in.getByte(in.readerIndex() + i) != HTTP_2[i]) {
          speakHttp1(context);
          return;
        }
      }
      if (ready == null) {
        speakHttp1(context);
      } else if (ready.isDone() || in.readableBytes() > WAITING_BYTES_MAX) {
        speakGrpc(context);
      } else if (!isWaiting) {
        isWaiting = true;
        var _ =
            ready.thenRunAsync(
                () -> {
                  if (!context.isRemoved()) {
                    speakGrpc(context);
                  }
                },
                context.executor());
      }
    }

    @Override
    protected boolean knowsProtocol() {
      return isWaiting;
    }

    private void speakGrpc(ChannelHandlerContext context) {
      ChannelHandler next =
          InternalProtocolNegotiators.waitUntilActiveHandler(
              InternalProtocolNegotiators.grpcNegotiationHandler(grpc),
              grpc.getNegotiationLogger());
      Attributes.Builder attributes = GrpcTlsDetection.attributesOf(context.channel()).toBuilder();
      SslHandler secured = context.pipeline().get(SslHandler.class);
      if (secured != null) {
        attributes.set(Grpc.TRANSPORT_ATTR_SSL_SESSION, secured.engine().getSession());
      }
      handOver(
          context,
          next,
          InternalProtocolNegotiationEvent.withAttributes(
              InternalProtocolNegotiationEvent.getDefault(), attributes.build()));
    }

    private void speakHttp1(ChannelHandlerContext context) {
      ChannelPipeline pipeline = context.pipeline();
      while (pipeline.last() != this) {
        pipeline.removeLast(); // gRPC's handlers
      }
      http1.accept(pipeline);
      pipeline.remove(this);
    }
  }
}
