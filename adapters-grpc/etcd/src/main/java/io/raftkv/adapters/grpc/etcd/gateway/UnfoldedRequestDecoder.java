package io.raftkv.adapters.grpc.etcd.gateway;

import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpMessage;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpRequestDecoder;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Decodes requests, and refuses a header that continues on a further line, as RFC 9112 allows.
 * Netty copies such a value once for each line, so a head of 8 KiB could allocate 50 MB.
 */
final class UnfoldedRequestDecoder extends HttpRequestDecoder {
  private @Nullable ByteBuf input; // during a call of decode
  private boolean isInHeaders;

  @Override
  protected void decode(ChannelHandlerContext context, ByteBuf buffer, List<Object> out)
      throws Exception {
    input = buffer;
    try {
      if (isInHeaders) {
        markFold(buffer);
      }
      super.decode(context, buffer, out);
    } finally {
      input = null;
    }
    isInHeaders &= out.isEmpty();
  }

  /** Called after the request line, before Netty reads the headers that have arrived with it. */
  @Override
  protected HttpMessage createMessage(String[] requestLine) throws Exception {
    isInHeaders = true;
    markFold(Objects.requireNonNull(input));
    return super.createMessage(requestLine);
  }

  /**
   * Makes the first folded line of the head malformed, so that Netty refuses it as any other one.
   *
   * @param lines the unread bytes, which begin with a line
   */
  private static void markFold(ByteBuf lines) {
    int end = lines.writerIndex();
    for (int at = lines.readerIndex(); at < end; ) {
      byte first = lines.getByte(at);
      if (first == ' ' || first == '\t') {
        lines.setByte(at, '(');
        return;
      }
      int newline = lines.indexOf(at, end, (byte) '\n');
      if (newline < 0 || newline == at || (newline == at + 1 && first == '\r')) {
        return;
      }
      at = newline + 1;
    }
  }
}
