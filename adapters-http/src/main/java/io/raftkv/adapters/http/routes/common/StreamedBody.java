package io.raftkv.adapters.http.routes.common;

import io.raftkv.adapters.http.call.HttpCall;
import io.undertow.server.HttpServerExchange;
import io.undertow.util.Headers;
import io.undertow.util.Methods;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;
import org.jspecify.annotations.Nullable;
import org.xnio.IoUtils;
import org.xnio.channels.StreamSinkChannel;

/**
 * Sends a long body in parts: a worker reads a part, then the I/O thread writes it. No thread waits
 * for the client, and only one part is in memory. The listener's write timeout limits how long a
 * part may make no progress. The source is always closed, however the exchange ends.
 *
 * <p>The two threads take turns: each starts the next step of the other. So they need no lock.
 */
public final class StreamedBody {
  private static final Logger LOG = LogManager.getLogger(StreamedBody.class);
  private static final int PART_BYTES = 64 * 1024;

  private final HttpServerExchange exchange;
  private final InputStream source;
  private final ByteBuffer part = ByteBuffer.allocate(PART_BYTES);
  private long unread;
  private @Nullable StreamSinkChannel sink;

  /** Creates the body of a response whose head is complete. */
  private StreamedBody(HttpServerExchange exchange, InputStream source, long length) {
    this.exchange = exchange;
    this.source = source;
    this.unread = length;
  }

  /**
   * Responds to the call with a body that is not in memory, and closes the body. The request's own
   * body must have been received.
   *
   * @param length the length of the body, in bytes
   */
  public static void send(
      HttpCall call, int status, String contentType, long length, InputStream body) {
    HttpServerExchange exchange = call.exchange();
    exchange.setStatusCode(status);
    exchange.getResponseHeaders().put(Headers.CONTENT_TYPE, contentType);
    exchange.getResponseHeaders().put(Headers.CONTENT_LENGTH, length);
    if (exchange.getRequestMethod().equals(Methods.HEAD)) {
      call.onWorker(
          () -> {
            IoUtils.safeClose(body);
            exchange.endExchange();
          });
    } else {
      new StreamedBody(exchange, body, length).begin();
    }
  }

  /** Starts to send. The exchange belongs to this object from then on. */
  private void begin() {
    exchange.addExchangeCompleteListener(
        (ended, next) -> {
          closeSource();
          next.proceed();
        });
    try {
      exchange.dispatch(exchange.getConnection().getWorker(), this::read);
    } catch (RejectedExecutionException stopped) {
      abandon();
    }
  }

  /** Closes the source on a worker: freeing the space of a file that was deleted takes time. */
  private void closeSource() {
    try {
      exchange.getConnection().getWorker().execute(() -> IoUtils.safeClose(source));
    } catch (RejectedExecutionException stopped) {
      IoUtils.safeClose(source);
    }
  }

  private void next(Executor executor, Runnable step) {
    try {
      executor.execute(step);
    } catch (RejectedExecutionException stopped) {
      abandon();
    }
  }

  private void read() {
    try {
      int count = source.readNBytes(part.array(), 0, (int) Math.min(PART_BYTES, unread));
      if (count == 0 && unread > 0) {
        throw new EOFException("it ended " + unread + " bytes early");
      }
      part.clear().limit(count);
      unread -= count;
    } catch (IOException | RuntimeException e) {
      if (!exchange.isResponseComplete()) {
        LOG.error("a body could not be read to its end; its connection is closed", e);
      }
      abandon();
      return;
    }
    next(exchange.getIoThread(), this::write);
  }

  private void write() {
    if (exchange.isResponseComplete()) {
      return; // the connection was closed meanwhile
    }
    try {
      StreamSinkChannel channel = sink();
      while (part.hasRemaining()) {
        if (channel.write(part) == 0) {
          channel.resumeWrites();
          return;
        }
      }
      // The time in which this waits for a worker must not count for the client's write timeout.
      channel.suspendWrites();
    } catch (IOException gone) {
      abandon();
      return;
    } catch (RuntimeException error) {
      LOG.error("a body could not be sent; its connection is closed", error);
      abandon();
      return;
    }
    if (unread > 0) {
      next(exchange.getConnection().getWorker(), this::read);
    } else {
      exchange.endExchange();
    }
  }

  private StreamSinkChannel sink() {
    StreamSinkChannel channel = sink;
    if (channel == null) {
      channel = exchange.getResponseChannel();
      channel.getWriteSetter().set(writable -> write());
      sink = channel;
    }
    return channel;
  }

  /** Closes the connection: nothing else tells the client that the body is incomplete. */
  private void abandon() {
    IoUtils.safeClose(exchange.getConnection());
    exchange.endExchange();
  }
}
