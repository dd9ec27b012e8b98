package io.raftkv.adapters.http.message;

import io.undertow.conduits.ReadDataStreamSourceConduit;
import io.undertow.connector.PooledByteBuffer;
import io.undertow.server.Connectors;
import io.undertow.server.HttpServerExchange;
import io.undertow.server.protocol.http.HttpServerConnection;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import org.xnio.IoUtils;
import org.xnio.channels.StreamSinkChannel;
import org.xnio.conduits.AbstractStreamSourceConduit;
import org.xnio.conduits.ConduitReadableByteChannel;
import org.xnio.conduits.StreamSourceConduit;

/**
 * Reads a chunked body from a connection. Undertow's own conduit closes the connection if the
 * framing is malformed, before the server can respond. Used by one thread at a time.
 */
final class ChunkedConduit extends AbstractStreamSourceConduit<StreamSourceConduit> {
  private final HttpServerExchange exchange;
  private final HttpServerConnection connection;
  private final ChunkedDecoder decoder = new ChunkedDecoder();
  private boolean broken;

  private ChunkedConduit(
      HttpServerExchange exchange, HttpServerConnection connection, boolean broken) {
    super(new ReadDataStreamSourceConduit(connection.getOriginalSourceConduit(), connection));
    this.exchange = exchange;
    this.connection = connection;
    this.broken = broken;
  }

  /** Inserts a conduit below the request channel, which must not have been taken yet. */
  static void insert(HttpServerExchange exchange) {
    insert(exchange, false);
  }

  /** Inserts a conduit for a request whose framing is already known to be malformed. */
  static void insertBroken(HttpServerExchange exchange) {
    insert(exchange, true);
  }

  private static void insert(HttpServerExchange exchange, boolean broken) {
    HttpServerConnection connection = (HttpServerConnection) exchange.getConnection();
    exchange.addRequestWrapper(
        (undertows, same) -> new ChunkedConduit(exchange, connection, broken));
  }

  /**
   * Reads bytes of the body, and returns -1 once the body has ended. After malformed framing this
   * returns the client's raw bytes, so that the caller can drop them until the client stops.
   *
   * @throws IOException if the framing is malformed, or the connection ends within the body
   */
  @Override
  public int read(ByteBuffer target) throws IOException {
    if (broken) {
      int bytes = next.read(target);
      return bytes < 0 ? endRequest() : bytes;
    }
    int start = target.position();
    while (!decoder.finished()) {
      if (!decodeMore(target) || target.position() > start || !target.hasRemaining()) {
        return target.position() - start;
      }
    }
    return endRequest();
  }

  /** Decodes the next bytes, and returns whether any had arrived. */
  private boolean decodeMore(ByteBuffer target) throws IOException {
    PooledByteBuffer pooled = connection.getByteBufferPool().allocate();
    ByteBuffer raw = pooled.getBuffer();
    raw.clear();
    boolean leftOver = false;
    try {
      int bytes = next.read(raw);
      raw.flip();
      if (bytes < 0) {
        var _ = endRequest();
        throw new IOException("the connection ended within a chunked body");
      }
      decoder.decode(raw, target);
      leftOver = raw.hasRemaining();
      return bytes > 0;
    } catch (IOException e) {
      broken = true;
      exchange.setPersistent(false);
      throw e;
    } finally {
      if (leftOver) {
        connection.ungetRequestBytes(pooled);
      } else {
        pooled.close();
      }
    }
  }

  private int endRequest() {
    Connectors.terminateRequest(exchange);
    return -1;
  }

  @Override
  public long read(ByteBuffer[] targets, int offset, int length) throws IOException {
    for (int i = offset; i < offset + length; i++) {
      if (targets[i].hasRemaining()) {
        return read(targets[i]);
      }
    }
    return 0;
  }

  @Override
  public long transferTo(long position, long count, FileChannel target) throws IOException {
    return target.transferFrom(new ConduitReadableByteChannel(this), position, count);
  }

  @Override
  public long transferTo(long count, ByteBuffer through, StreamSinkChannel target)
      throws IOException {
    return IoUtils.transfer(new ConduitReadableByteChannel(this), count, through, target);
  }
}
