package io.raftkv.adapters.grpc.server;

import io.grpc.netty.shaded.io.grpc.netty.GrpcHttp2ConnectionHandler;
import io.grpc.netty.shaded.io.grpc.netty.InternalProtocolNegotiationEvent;
import io.grpc.netty.shaded.io.grpc.netty.InternalProtocolNegotiator.ProtocolNegotiator;
import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandler;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.util.AsciiString;
import java.util.List;

/**
 * Finds out by a connection's first byte whether the client speaks TLS, for a port of {@link
 * ServerSockets} that also accepts plain connections.
 *
 * @param tls takes over the connections with TLS
 * @param plain takes over all others
 */
public record GrpcTlsDetection(ProtocolNegotiator tls, ProtocolNegotiator plain)
    implements ProtocolNegotiator {
  /** The type of a connection's first TLS record. No version of HTTP begins with this byte. */
  private static final byte HANDSHAKE = 22;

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
    plain.close();
  }

  private final class FirstByte extends FirstBytesDecoder {
    private final GrpcHttp2ConnectionHandler grpc;

    FirstByte(GrpcHttp2ConnectionHandler grpc) {
      this.grpc = grpc;
    }

    @Override
    protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
      boolean isTls = in.getByte(in.readerIndex()) == HANDSHAKE;
      if (!isTls) {
        context.channel().attr(ConnectionLimiter.SLOT).get().markPlain();
      }
      handOver(
          context,
          (isTls ? tls : plain).newHandler(grpc),
          InternalProtocolNegotiationEvent.getDefault());
    }
  }
}
