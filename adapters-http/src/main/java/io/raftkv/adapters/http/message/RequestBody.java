package io.raftkv.adapters.http.message;

import io.raftkv.adapters.http.options.HttpOptions;
import io.raftkv.application.budget.ByteBudget;
import io.raftkv.time.GoDuration;
import io.undertow.connector.PooledByteBuffer;
import io.undertow.server.Connectors;
import io.undertow.server.HttpServerExchange;
import io.undertow.server.protocol.http.HttpContinue;
import io.undertow.server.protocol.http.HttpServerConnection;
import io.undertow.server.protocol.http.PipeliningBufferingStreamSinkConduit;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.xnio.IoUtils;
import org.xnio.XnioExecutor;
import org.xnio.channels.StreamSourceChannel;
import org.xnio.conduits.StreamSinkConduit;

/**
 * The body of one request. The body is either received, or dropped as it arrives because the
 * request has already been answered. Dropping lets the next request on the connection be found.
 *
 * <p>Both end at a deadline, and dropping also after {@link #DROPPED_BYTES_MAX}. A connection that
 * is still busy then is closed. Used by the exchange's I/O thread only.
 */
public final class RequestBody {
  /** The most bytes to drop. Beyond that, a new connection costs less than reading on. */
  public static final long DROPPED_BYTES_MAX = 16L << 20;

  private enum Phase {
    UNTOUCHED,
    RECEIVING,
    RECEIVED,
    DROPPING,
    OVER
  }

  private final HttpServerExchange exchange;
  private final HttpServerConnection connection;
  private final HttpOptions options;
  private final ByteBudget budget;
  private final Consumer<Runnable> guard;
  private final long length;
  private final long deadlineNanos;

  private Phase phase = Phase.UNTOUCHED;
  private @Nullable StreamSourceChannel channel;
  private XnioExecutor.@Nullable Key timer;
  private long bytes;
  private long dropped;
  private long receivingSince; // by System.nanoTime; set when the server has to wait for more
  private long awaitedNanos;
  private boolean awaited;

  /**
   * Creates the body of a request that has not been read completely.
   *
   * @param length the length in bytes, {@link Framing#CHUNKED} or {@link Framing#UNKNOWN}
   * @param deadlineNanos the time by which the body must have arrived, by {@link System#nanoTime}
   * @param guard runs steps, and responds with the errors that they throw
   */
  public RequestBody(
      HttpServerExchange exchange,
      HttpOptions options,
      ByteBudget budget,
      long length,
      long deadlineNanos,
      Consumer<Runnable> guard) {
    this.exchange = exchange;
    this.connection = (HttpServerConnection) exchange.getConnection();
    this.options = options;
    this.budget = budget;
    this.length = length;
    this.deadlineNanos = deadlineNanos;
    this.guard = guard;
  }

  /** Returns the number of bytes that have been read, whether kept or dropped. */
  public long bytes() {
    return bytes;
  }

  /** Returns the time that the server waited for the client to send the body, in nanoseconds. */
  public long awaitedNanos() {
    return awaitedNanos;
  }

  /**
   * Returns whether the body arrived later than the head: the server had to wait for the client, or
   * to send it 100 (Continue).
   */
  public boolean wasAwaited() {
    return awaited;
  }

  /** Returns whether the connection is of no further use unless this body is received. */
  boolean hidesNextRequest() {
    return length > DROPPED_BYTES_MAX
        || length == Framing.UNKNOWN
        || HttpContinue.requiresContinueResponse(exchange);
  }

  /**
   * Receives the whole body, then continues with it on the I/O thread.
   *
   * @param bytesMax the longest allowed body
   * @throws RequestException if the body is too large, malformed or late, or if memory is short;
   *     thrown here, or later within the guard
   */
  public void receive(int bytesMax, Consumer<byte[]> then) {
    if (length > bytesMax) {
      throw tooLarge(bytesMax);
    }
    sendContinue();
    StreamSourceChannel source = open();
    BodyBuffer buffer = new BodyBuffer(budget, length, bytesMax);
    boolean whole = fill(source, buffer);
    if (buffer.isCounted()) {
      whenEnded(exchange, buffer::release);
    }
    if (whole) {
      then.accept(buffer.take());
      return;
    }
    phase = Phase.RECEIVING;
    awaited = true;
    receivingSince = System.nanoTime();
    source.getReadSetter().set(same -> receiveMore(source, buffer, then));
    awaitMore(source);
  }

  private void receiveMore(StreamSourceChannel source, BodyBuffer buffer, Consumer<byte[]> then) {
    if (phase != Phase.RECEIVING) {
      return;
    }
    try {
      if (fill(source, buffer)) {
        finishReceiving(() -> then.accept(buffer.take()));
      }
    } catch (RequestException error) {
      finishReceiving(
          () -> {
            throw error;
          });
    }
  }

  private void finishReceiving(Runnable step) {
    phase = Phase.RECEIVED;
    awaitedNanos = System.nanoTime() - receivingSince;
    open().suspendReads();
    Connectors.executeRootHandler(same -> guard.accept(step), exchange);
  }

  /** Reads the bytes that have arrived, and returns whether the body is complete. */
  private boolean fill(StreamSourceChannel source, BodyBuffer buffer) {
    boolean fine = false;
    try {
      int read = source.read(buffer.window());
      while (read > 0) {
        bytes += read;
        read = source.read(buffer.window());
      }
      if (read == 0) {
        buffer.countInBudget();
      }
      fine = true;
      return read < 0;
    } catch (IOException _) {
      throw RequestException.badRequest(
              "invalid_body",
              "the body ended early or its chunks are malformed; check Content-Length or the"
                  + " chunks' sizes")
          .closing();
    } finally {
      if (!fine) {
        buffer.release();
      }
    }
  }

  /** Sends 100 (Continue) if the client waits for it. */
  private void sendContinue() {
    if (!HttpContinue.requiresContinueResponse(exchange)) {
      return;
    }
    awaited = true;
    try {
      // This response overtakes buffered responses, so they must be sent first.
      if (!flushPipelined() || !HttpContinue.createResponseSender(exchange).send()) {
        throw new IOException("the client does not read");
      }
    } catch (IOException e) {
      throw RequestException.badRequest("invalid_body", "100 (Continue) cannot be sent: " + e)
          .closing();
    }
  }

  private void awaitMore(StreamSourceChannel source) {
    if (timer == null) {
      XnioExecutor.Key armed =
          exchange
              .getIoThread()
              .executeAfter(this::expired, Math.max(1, nanosLeft()), TimeUnit.NANOSECONDS);
      timer = armed;
      whenEnded(exchange, armed::remove);
    }
    try {
      // The client may wait for the response to an earlier request before it sends more.
      var _ = flushPipelined();
    } catch (IOException _) {
      // the connection is gone, as the next read will show
    }
    source.resumeReads();
  }

  private void expired() {
    switch (phase) {
      case RECEIVING ->
          finishReceiving(
              () -> {
                throw new RequestException(
                        408,
                        "request_timeout",
                        "the body did not arrive within "
                            + GoDuration.format(options.readTimeout()))
                    .closing();
              });
      case DROPPING -> close();
      case UNTOUCHED, RECEIVED, OVER -> {}
    }
  }

  private long nanosLeft() {
    return deadlineNanos - System.nanoTime();
  }

  /**
   * Drops the unread rest of the body. Called once, when the response has been sent.
   *
   * <p>If the connection is to be closed, only its sending side is closed at first. Then the client
   * sees the end, and has time to read the response. If the whole connection were closed with bytes
   * unread, TCP could discard the response.
   */
  void drop() {
    if (exchange.isRequestComplete()) {
      return;
    }
    phase = Phase.DROPPING;
    try {
      if (!exchange.isPersistent() && flushPipelined()) {
        StreamSinkConduit sink = connection.getOriginalSinkConduit();
        sink.terminateWrites();
        var _ = sink.flush();
      }
    } catch (IOException _) {
      close();
      return;
    }
    StreamSourceChannel source = open();
    source.getReadSetter().set(this::dropMore);
    if (dropMore(source)) {
      awaitMore(source);
    }
  }

  /** Drops the bytes that have arrived, and returns whether more may come. */
  private boolean dropMore(StreamSourceChannel source) {
    if (phase != Phase.DROPPING) {
      return false;
    }
    PooledByteBuffer pooled = connection.getByteBufferPool().allocate();
    try {
      ByteBuffer buffer = pooled.getBuffer();
      long read;
      do {
        read = source.read(buffer.clear());
        bytes += Math.max(0, read);
        dropped += Math.max(0, read);
      } while (read > 0 && dropped <= DROPPED_BYTES_MAX);
      if (read == 0 && nanosLeft() > 0) {
        return true;
      }
      if (read >= 0) {
        close();
      }
    } catch (IOException _) {
      close();
    } finally {
      pooled.close();
    }
    phase = Phase.OVER;
    return false;
  }

  private void close() {
    phase = Phase.OVER;
    exchange.setPersistent(false);
    Connectors.terminateRequest(exchange); // ends the exchange, since the response has been sent
    IoUtils.safeClose(connection);
  }

  /** Sends buffered responses to earlier, pipelined requests, and returns whether all are sent. */
  private boolean flushPipelined() throws IOException {
    PipeliningBufferingStreamSinkConduit pipelined = connection.getPipelineBuffer();
    return pipelined == null || pipelined.flushPipelinedData();
  }

  private StreamSourceChannel open() {
    StreamSourceChannel open = channel;
    if (open == null) {
      if (length == Framing.CHUNKED) {
        ChunkedConduit.insert(exchange);
      } else if (length == Framing.UNKNOWN) {
        ChunkedConduit.insertBroken(exchange);
      }
      exchange.setMaxEntitySize(-1); // this class has its own limits
      open = exchange.getRequestChannel();
      channel = open;
    }
    return open;
  }

  /** Runs the step once the exchange has ended, in whichever way. */
  public static void whenEnded(HttpServerExchange exchange, Runnable step) {
    exchange.addExchangeCompleteListener(
        (done, next) -> {
          step.run();
          next.proceed();
        });
  }

  static RequestException tooLarge(int bytesMax) {
    return new RequestException(
        413,
        "request_too_large",
        "the request body is longer than " + bytesMax + " bytes; see performance.max_request_size");
  }
}
