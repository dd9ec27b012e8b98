package io.raftkv.adapters.grpc.server;

import static java.util.concurrent.TimeUnit.NANOSECONDS;

import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.channel.Channel;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2CodecUtil;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2Connection;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2Exception;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2FrameListenerDecorator;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2Headers;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2LocalFlowController;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2Settings;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2Stream;
import io.raftkv.application.budget.ByteBudget;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;

/**
 * HTTP/2's flow control for the requests of one connection. Each stream has a small window, which
 * opens for a larger message only once its memory is there. It is narrower still while the
 * connection is crowded. The connection's own window never closes, so a stream that waits holds up
 * no other. Behind a proxy, that takes {@link ProxyBuffering}. For one event loop.
 */
final class StreamWindows extends Http2FrameListenerDecorator {

  /** The bytes that a stream may send unasked. Larger messages cost one more round trip. */
  static final int STREAM_BYTES = 16 << 10;

  /** The same for a crowded connection. Renewals and most reads still fit. */
  static final int NARROW_BYTES = 1 << 10;

  private static final int CONNECTION_BYTES_MIN = 256 << 10;
  private static final int CONNECTION_BYTES = 1 << 20;

  /** gRPC puts a flag and the length before each message. */
  private static final int PREFIX_BYTES = 5;

  /** The payload of our pings, which gRPC's own do not have. */
  private static final long PING = 0x5354414c4cL;

  /** The window of the stream whose call gRPC is creating on this thread. */
  private static final ThreadLocal<@Nullable Window> OPENING = new ThreadLocal<>();

  private final Channel channel;
  private final Http2ConnectionHandler http2;
  private final Http2Connection connection;
  private final Http2LocalFlowController flow;
  private final Http2Connection.PropertyKey windows;
  private final ConnectionTurns turns;
  private final StallProbe probe = new StallProbe(this::ping);
  private final ProxyBuffering buffering;

  private StreamWindows(
      Channel channel, Http2ConnectionHandler http2, ConnectionTurns turns, ByteBudget budget) {
    super(http2.decoder().frameListener());
    this.channel = channel;
    this.http2 = http2;
    this.turns = turns;
    connection = http2.connection();
    flow = http2.decoder().flowController();
    windows = connection.newKey();
    buffering = new ProxyBuffering(budget, probe, this::afterTick);
  }

  /** Puts the flow control before gRPC's listener. Call this before the first stream. */
  static void install(Channel channel, ConnectionTurns turns, ByteBudget budget) {
    Http2ConnectionHandler http2 = channel.pipeline().get(Http2ConnectionHandler.class);
    StreamWindows installed = new StreamWindows(channel, http2, turns, budget);
    http2.decoder().frameListener(installed);
    installed.resize(installed.connection.connectionStream(), installed.connectionBytes());
    turns.onChange(installed::announceWindow);
  }

  private int unaskedBytesMax() {
    return turns.isCrowded() ? NARROW_BYTES : STREAM_BYTES;
  }

  /**
   * A client can send one such window before it learns of narrow ones, so memory limits it.
   * Buffered bytes stay in the window, and Netty refills it only once half of it has been read.
   */
  private int connectionBytes() {
    int usual =
        turns.isCrowded()
            ? CONNECTION_BYTES
            : Math.clamp(turns.earlyBytes(), CONNECTION_BYTES_MIN, CONNECTION_BYTES);
    return Math.toIntExact(usual + 2 * buffering.bufferedBytes());
  }

  private void afterTick(Runnable step) {
    if (channel.isActive()) {
      var _ = channel.eventLoop().schedule(step, ProxyBuffering.TICK.toNanos(), NANOSECONDS);
    }
  }

  private void ping() {
    ChannelHandlerContext context = channel.pipeline().context(http2);
    if (context != null && channel.isActive()) {
      var _ = http2.encoder().writePing(context, false, PING, context.newPromise());
      channel.flush();
    }
  }

  @Override
  public void onPingAckRead(ChannelHandlerContext context, long payload) throws Http2Exception {
    if (payload == PING) {
      probe.noteAnswer();
    } else {
      super.onPingAckRead(context, payload);
    }
  }

  private void announceWindow() {
    ChannelHandlerContext context = channel.pipeline().context(http2);
    if (context != null && channel.isActive()) {
      Http2Settings settings = new Http2Settings().initialWindowSize(unaskedBytesMax());
      var _ = http2.encoder().writeSettings(context, settings, context.newPromise());
      resize(connection.connectionStream(), connectionBytes());
      channel.flush();
    }
  }

  /** Returns the window of the call that is being created; null if it has come in another way. */
  static @Nullable Window opening() {
    return OPENING.get();
  }

  @Override
  public void onHeadersRead(
      ChannelHandlerContext context,
      int id,
      Http2Headers headers,
      int dependency,
      short weight,
      boolean isExclusive,
      int padding,
      boolean isLast)
      throws Http2Exception {
    Http2Stream stream = connection.stream(id);
    if (stream != null && stream.getProperty(windows) == null) {
      Window window = new Window(stream);
      var _ = stream.setProperty(windows, window);
      OPENING.set(window);
    }
    try {
      super.onHeadersRead(context, id, headers, dependency, weight, isExclusive, padding, isLast);
    } finally {
      OPENING.set(null);
    }
  }

  @Override
  public int onDataRead(
      ChannelHandlerContext context, int id, ByteBuf data, int padding, boolean isLast)
      throws Http2Exception {
    Http2Stream stream = connection.stream(id);
    Window window = stream == null ? null : stream.getProperty(windows);
    if (window == null) {
      return super.onDataRead(context, id, data, padding, isLast);
    }
    if (window.isAbandoned()) {
      return data.readableBytes() + padding;
    }
    buffering.progressed(window);
    // gRPC consumes the other bytes once it has read them.
    return window.keep(data, isLast) ? padding : window.pass(context, data, padding, isLast);
  }

  /** Only now do open streams get an announced window, which they may have used up already. */
  @Override
  public void onSettingsAckRead(ChannelHandlerContext context) throws Http2Exception {
    super.onSettingsAckRead(context);
    var _ =
        connection.forEachActiveStream(
            stream -> {
              Window window = stream.getProperty(windows);
              resize(stream, window != null && window.isClosed ? 0 : flow.initialWindowSize());
              return true;
            });
  }

  /** Sets the size to which Netty refills a window once half of it is used; 0 stops that. */
  private void resize(Http2Stream stream, int bytes) {
    try {
      if (stream.state() != Http2Stream.State.CLOSED) {
        flow.incrementWindowSize(stream, bytes - flow.initialWindowSize(stream));
      }
    } catch (Http2Exception e) {
      channel.pipeline().fireExceptionCaught(e);
    }
  }

  /** The listener of a stream's first message, which learns of its bytes before gRPC does. */
  interface FirstMessage {
    /** Says that a frame has brought a part of a compressed message of this size. */
    void arriving(long wireBytes);

    /**
     * Says, once, that a compressed message is complete, or that none will be.
     *
     * @param inflatedBytes the size that the last four bytes of a gzip message name; otherwise 0
     */
    void arrived(long inflatedBytes);
  }

  /** The window of one stream. */
  final class Window implements ProxyBuffering.Message {
    private final Http2Stream stream;
    private int message = -1; // the number of the last message whose prefix has arrived
    private long messageBytes;
    private long missingBytes;
    private int prefixBytes;
    private long prefix;
    private boolean isClosed;
    private int closings;
    private boolean wasWhole; // whether the message for which it was closed had arrived by then
    private @Nullable FirstMessage first; // until it has arrived
    private long lastBytes; // the last four of that message, in little-endian order
    private Runnable refusal = () -> {}; // of the message for which the window was closed

    // The frames that wait for the message's turn. The fields above do not count them yet.
    private boolean isBuffering;
    private @Nullable ByteBuf kept;
    private boolean isLastKept;

    private Window(Http2Stream stream) {
      this.stream = stream;
    }

    private int pass(ChannelHandlerContext context, ByteBuf data, int padding, boolean isLast)
        throws Http2Exception {
      findMessages(data);
      reportFrame(isLast);
      return StreamWindows.super.onDataRead(context, stream.id(), data, padding, isLast);
    }

    /** Copies the frame into the buffer, and returns false if gRPC must read it now. */
    private boolean keep(ByteBuf data, boolean isLast) {
      if (isBuffering && data.readableBytes() > unsentBytes()) {
        buffering.remove(this); // the next message begins, and only this one has a buffer
        passKept();
      }
      if (isBuffering) {
        if (kept == null) {
          kept = channel.alloc().directBuffer((int) missingBytes, (int) missingBytes);
        }
        kept.writeBytes(data, data.readerIndex(), data.readableBytes());
        isLastKept = isLast;
      }
      return isBuffering;
    }

    /** Ends the buffering, and gives gRPC what has arrived. It may call the handler. */
    private void passKept() {
      ByteBuf data = kept;
      kept = null;
      isBuffering = false;
      if (data == null) {
        return;
      }
      ChannelHandlerContext context = channel.pipeline().context(http2);
      try {
        if (context != null && stream.state() != Http2Stream.State.CLOSED && !isAbandoned()) {
          var _ = pass(context, data, 0, isLastKept);
        }
      } catch (Http2Exception e) {
        channel.pipeline().fireExceptionCaught(e);
      } finally {
        data.release();
      }
      resize(connection.connectionStream(), connectionBytes());
      channel.flush();
    }

    @Override
    public long unsentBytes() {
      return isClosed && wasWhole ? 0 : missingBytes - (kept == null ? 0 : kept.readableBytes());
    }

    @Override
    public boolean hasWindow() {
      return stream.state() != Http2Stream.State.CLOSED
          && flow.windowSize(stream) > 0
          && flow.windowSize(connection.connectionStream()) > 0;
    }

    @Override
    public boolean isHeldBack() {
      return stream.state() == Http2Stream.State.OPEN
          && (unsentBytes() > 0 || flow.windowSize(stream) <= 0);
    }

    /** Returns whether the call has ended in the middle of a message. Nobody reads the rest. */
    private boolean isAbandoned() {
      return stream.state() == Http2Stream.State.HALF_CLOSED_LOCAL && missingBytes > 0;
    }

    @Override
    public void buffer() {
      isBuffering = true;
      letRestArrive();
    }

    private void letRestArrive() {
      // A smaller initial window, announced later, takes its difference from this one.
      resize(stream, (int) missingBytes + 2 * Http2CodecUtil.DEFAULT_WINDOW_SIZE);
      resize(stream, 0);
      resize(connection.connectionStream(), connectionBytes());
      channel.flush();
    }

    @Override
    public void refuse() {
      refusal.run();
    }

    private void findMessages(ByteBuf data) {
      for (int at = data.readerIndex(); at < data.writerIndex(); ) {
        if (missingBytes > 0) {
          int skipped = (int) Math.min(missingBytes, data.writerIndex() - at);
          missingBytes -= skipped;
          at += skipped;
          if (first != null) {
            noteCompressed(data, at, skipped);
          }
        } else {
          prefix = (prefix << Byte.SIZE) | data.getUnsignedByte(at++);
          if (++prefixBytes == PREFIX_BYTES) {
            begin();
          }
        }
      }
    }

    private void begin() {
      boolean isCompressed = (prefix >>> Integer.SIZE) != 0;
      messageBytes = Integer.toUnsignedLong((int) prefix);
      missingBytes = messageBytes;
      prefix = 0;
      prefixBytes = 0;
      message++;
      if (!isCompressed || messageBytes == 0) {
        reportArrival(0);
      }
    }

    private void noteCompressed(ByteBuf data, int end, int bytes) {
      for (int at = end - Math.min(bytes, Integer.BYTES); at < end; at++) {
        lastBytes = (lastBytes | (long) data.getUnsignedByte(at) << Integer.SIZE) >>> Byte.SIZE;
      }
      if (missingBytes == 0) {
        reportArrival(lastBytes);
      }
    }

    private void reportFrame(boolean isLast) {
      if (isLast) {
        reportArrival(0);
      } else if (first != null && message == 0) {
        first.arriving(messageBytes);
      }
    }

    private void reportArrival(long inflatedBytes) {
      FirstMessage listener = first;
      first = null;
      if (listener != null) {
        listener.arrived(inflatedBytes);
      }
    }

    /** Sets the listener. Call this before the stream's first data. */
    void listen(FirstMessage listener) {
      first = listener;
    }

    /** Returns whether a message of this size needs a turn now. */
    boolean isLarge(long bytes) {
      return bytes > unaskedBytesMax();
    }

    /** Returns how much of the current message has arrived, or will do so without a turn. */
    long unaskedBytes() {
      return Math.min(
          messageBytes, Math.max(messageBytes - missingBytes, flow.initialWindowSize()));
    }

    /** Returns the size of this message if it is large and still arriving; otherwise 0. */
    long bytesIfLarge(int number) {
      return number == message && missingBytes > 0 && isLarge(messageBytes) ? messageBytes : 0;
    }

    /**
     * Lets the client send no more of this message than it may already.
     *
     * @param refusal ends the call if the message cannot wait
     * @return the number of this closing, for {@link #reset}
     */
    int close(Runnable refusal) {
      this.refusal = refusal;
      wasWhole = missingBytes == 0;
      isClosed = true;
      resize(stream, 0);
      buffering.awaitsTurn(this);
      return ++closings;
    }

    /** Lets the client send the rest of its message. Later ones have the usual window again. */
    void open() {
      isClosed = false;
      buffering.hasTurn(this);
      if (isBuffering) {
        later(this::passKept); // the caller holds a lock
      } else if (missingBytes > 0) {
        // Netty announces a window only if at least half of it is new.
        long bytes = Math.max(messageBytes + STREAM_BYTES, 2L * Http2CodecUtil.DEFAULT_WINDOW_SIZE);
        resize(stream, (int) bytes);
        resize(connection.connectionStream(), connectionBytes() + (int) missingBytes);
        resize(connection.connectionStream(), connectionBytes());
      }
      resize(stream, flow.initialWindowSize());
      channel.flush();
    }

    /** Ends what this closing has begun, unless the window has been closed again since. */
    void reset(int closing) {
      if (closing == closings) {
        buffering.remove(this);
        passKept(); // it may close the window for the next message
      }
      if (closing == closings && isClosed) {
        if (stream.state() == Http2Stream.State.OPEN) {
          isClosed = false;
          resize(stream, flow.initialWindowSize());
          channel.flush();
        } else if (buffering.isProxy() && isAbandoned()) {
          letRestArrive(); // HAProxy would hold up its connection until the stream is reset
        }
      }
    }

    ConnectionTurns turns() {
      return turns;
    }

    /** Counts bytes that have arrived without a turn, or gives them back. For any thread. */
    void addUnasked(long bytes) {
      soon(() -> turns.addUnasked(bytes));
    }

    /** Notes that the current message has to wait for its turn. For any thread. */
    void noteShortage() {
      soon(turns::noteShortage);
    }

    private void soon(Runnable step) {
      if (channel.eventLoop().inEventLoop()) {
        step.run();
      } else {
        later(step);
      }
    }

    /** Runs a step on the connection's thread, unless the server has stopped. For any thread. */
    void later(Runnable step) {
      try {
        channel.eventLoop().execute(step);
      } catch (RejectedExecutionException _) {
        // The connection is closed, and its calls have ended.
      }
    }
  }
}
