package io.raftkv.adapters.grpc.etcd.gateway;

import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.buffer.ByteBufAllocator;
import io.grpc.netty.shaded.io.netty.channel.ChannelFuture;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.handler.codec.http.DefaultHttpContent;
import io.grpc.netty.shaded.io.netty.handler.codec.http.DefaultHttpResponse;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpHeaderNames;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpResponse;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpResponseStatus;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpUtil;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpVersion;
import io.grpc.netty.shaded.io.netty.handler.codec.http.LastHttpContent;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/**
 * The JSON of one response, in short buffers outside the heap. Its text never exists as a whole,
 * and it holds no values of the store while the client reads it. For one thread at a time.
 */
final class JsonBody implements Appendable {
  private static final int FIRST_BYTES = 512;
  private static final int PART_BYTES = 64 << 10;

  private final ByteBufAllocator allocator;
  private final List<ByteBuf> parts = new ArrayList<>();
  private long length;

  JsonBody(ByteBufAllocator allocator) {
    this.allocator = allocator;
  }

  @Override
  public JsonBody append(CharSequence text) {
    byte[] bytes = text.toString().getBytes(StandardCharsets.UTF_8);
    for (int copied = 0; copied < bytes.length; ) {
      if (parts.isEmpty() || parts.getLast().maxWritableBytes() == 0) {
        parts.add(allocator.directBuffer(parts.isEmpty() ? FIRST_BYTES : PART_BYTES, PART_BYTES));
      }
      int count = Math.min(bytes.length - copied, parts.getLast().maxWritableBytes());
      parts.getLast().writeBytes(bytes, copied, count);
      copied += count;
    }
    length += bytes.length;
    return this;
  }

  @Override
  public JsonBody append(CharSequence text, int start, int end) {
    return append(text.subSequence(start, end));
  }

  @Override
  public JsonBody append(char c) {
    return append(String.valueOf(c));
  }

  /**
   * Sends the whole response, which releases the buffers. The result completes once it has left.
   */
  ChannelFuture send(ChannelHandlerContext context, int status, boolean keepsAlive) {
    HttpResponse head =
        new DefaultHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.valueOf(status));
    HttpUtil.setContentLength(head, length);
    head.headers().set(HttpHeaderNames.CONTENT_TYPE, JsonServer.JSON);
    HttpUtil.setKeepAlive(head, keepsAlive);
    var _ = context.write(head);
    for (ByteBuf part : parts) {
      var _ = context.write(new DefaultHttpContent(part));
    }
    parts.clear();
    return context.writeAndFlush(LastHttpContent.EMPTY_LAST_CONTENT);
  }

  /** Releases the buffers that were not sent. */
  void discard() {
    parts.forEach(ByteBuf::release);
    parts.clear();
    length = 0;
  }
}
