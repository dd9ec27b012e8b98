package io.raftkv.adapters.grpc.server;

import io.grpc.Attributes;
import io.grpc.netty.shaded.io.grpc.netty.GrpcHttp2ConnectionHandler;
import io.grpc.netty.shaded.io.grpc.netty.InternalProtocolNegotiationEvent;
import io.grpc.netty.shaded.io.grpc.netty.InternalProtocolNegotiator.ProtocolNegotiator;
import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.channel.Channel;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandler;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.util.AsciiString;
import io.grpc.netty.shaded.io.netty.util.AttributeKey;
import io.raftkv.application.admission.ProxyHeader;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Reads the beginning of a connection to a port of {@link ServerSockets} with TLS: a {@link
 * ProxyHeader} if there is one, and then the first byte, which tells whether the client speaks TLS.
 *
 * @param tls takes over the connections with TLS
 * @param plain takes over all others; null if the port accepts only TLS
 */
public record GrpcTlsDetection(ProtocolNegotiator tls, @Nullable ProtocolNegotiator plain)
    implements ProtocolNegotiator {
  /** The type of a connection's first TLS record. No version of HTTP begins with this byte. */
  private static final byte HANDSHAKE = 22;

  private static final AttributeKey<Boolean> PROXIED = AttributeKey.valueOf("raftkv-proxied");

  /** Returns the attributes that the calls of a connection get from its first bytes. */
  public static Attributes attributesOf(Channel connection) {
    return connection.hasAttr(PROXIED)
        ? Attributes.newBuilder().set(CallOrigin.PROXIED, true).build()
        : Attributes.EMPTY;
  }

  @Override
  public AsciiString scheme() {
    return tls.scheme();
  }

  @Override
  public ChannelHandler newHandler(GrpcHttp2ConnectionHandler grpc) {
    return new FirstByte(grpc);
  }

  @Override
  public void close() {
    tls.close();
    if (plain != null) {
      plain.close();
    }
  }

  private final class FirstByte extends FirstBytesDecoder {
    private final GrpcHttp2ConnectionHandler grpc;

    FirstByte(GrpcHttp2ConnectionHandler grpc) {
      this.grpc = grpc;
    }

    @Override
    protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
      byte first = in.getByte(in.readerIndex());
      if (first == ProxyHeader.FIRST && !context.channel().hasAttr(PROXIED)) {
        skipHeader(context, in);
        return;
      }
      ProtocolNegotiator next = tls;
      if (plain != null && first != HANDSHAKE) {
        context.channel().attr(ConnectionLimiter.SLOT).get().markPlain();
        next = plain;
      }
      handOver(
          context,
          next.newHandler(grpc),
          InternalProtocolNegotiationEvent.withAttributes(
              InternalProtocolNegotiationEvent.getDefault(), attributesOf(context.channel())));
    }

    /** Skips the header once all of it has arrived. */
    private void skipHeader(ChannelHandlerContext context, ByteBuf in) {
      if (in.readableBytes() < ProxyHeader.FIXED_BYTES) {
        return;
      }
      int length =
          ProxyHeader.length(in.nioBuffer(in.readerIndex(), ProxyHeader.FIXED_BYTES).slice());
      if (length < 0) {
        in.skipBytes(in.readableBytes());
        var _ = context.close();
      } else if (in.readableBytes() >= length) {
        in.skipBytes(length);
        context.channel().attr(PROXIED).set(true);
      }
    }
  }
}
