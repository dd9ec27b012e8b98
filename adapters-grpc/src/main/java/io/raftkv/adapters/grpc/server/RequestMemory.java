package io.raftkv.adapters.grpc.server;

import io.grpc.Context;
import io.grpc.Deadline;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerStreamTracer;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.shaded.io.netty.channel.Channel;
import io.raftkv.application.admission.ClientNetwork;
import io.raftkv.application.api.Refusal;
import io.raftkv.application.budget.BodyTurn;
import io.raftkv.application.budget.ByteBudget;
import io.raftkv.application.fairness.ClientId;
import io.raftkv.application.fairness.Fairness;
import io.raftkv.application.problem.Problem;
import io.raftkv.application.problem.Problems;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Counts request messages in the node's budget. A large message waits for a {@link BodyTurn}, while
 * {@link StreamWindows} holds it back. A compressed one waits before it is inflated. Bytes that
 * arrive unasked are counted as they come, and a call is refused only if those do not fit. Only a
 * tracer sees the parts of a message, so a server needs this object as its tracer factory and as an
 * interceptor. Thread-safe.
 */
public final class RequestMemory extends ServerStreamTracer.Factory implements ServerInterceptor {
  /** The time in which a counted message must arrive, so that no stalled client keeps memory. */
  public static final Duration READ_TIMEOUT = Duration.ofSeconds(30);

  /** The ratio of compression up to which the turn for a message's arrival is enough. */
  private static final int USUAL_RATIO = 4;

  private static final Metadata.Key<String> ENCODING =
      Metadata.Key.of("grpc-encoding", Metadata.ASCII_STRING_MARSHALLER);
  private static final Context.Key<Request> REQUEST = Context.key("request");

  /** The counted bytes of the connections that have any. */
  private final Map<Object, Long> held = new ConcurrentHashMap<>();

  private final ByteBudget budget;
  private final int messageBytesMax;
  private final Duration readTimeout;
  private final Predicate<String> isLongLived;
  private final Function<Problem, StatusRuntimeException> errors;

  /**
   * Creates the counter of one server.
   *
   * @param isLongLived selects the methods that may wait for long, by their full names
   * @param errors translates the problem of a refused call
   */
  RequestMemory(
      ByteBudget budget,
      int messageBytesMax,
      Duration readTimeout,
      Predicate<String> isLongLived,
      Function<Problem, StatusRuntimeException> errors) {
    this.budget = budget;
    this.messageBytesMax = messageBytesMax;
    this.readTimeout = readTimeout;
    this.isLongLived = isLongLived;
    this.errors = errors;
  }

  @Override
  public ServerStreamTracer newServerStreamTracer(String method, Metadata headers) {
    Request request = new Request(StreamWindows.opening());
    if (headers.containsKey(ENCODING)) {
      request.expectCompression();
    }
    return request;
  }

  @Override
  public <Q, R> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
    Request request = REQUEST.get();
    if (request == null) { // the call has come as JSON, which its connection counts
      return next.startCall(call, headers);
    }
    EndableCall<Q, R> endable = new EndableCall<>(call);
    request.call = endable;
    request.deadline = Context.current().getDeadline();
    return new SimpleForwardingServerCallListener<>(
        next.startCall(request.gate(endable), headers)) {
      @Override
      public void onMessage(Q message) {
        boolean isOneOfMany = !call.getMethodDescriptor().getType().clientSendsOneMessage();
        if (isOneOfMany) {
          request.stopTimer();
        }
        if (!request.isRefused) {
          super.onMessage(message);
        }
        if (isOneOfMany) {
          request.release();
        }
      }

      @Override
      public void onHalfClose() {
        request.stopTimer(); // the only message of a call waits for this
        if (!request.isRefused) {
          super.onHalfClose();
        }
        // Otherwise one client could keep the whole budget for as long as it likes.
        MethodDescriptor<Q, R> method = call.getMethodDescriptor();
        if (!method.getType().serverSendsOneMessage()
            || isLongLived.test(method.getFullMethodName())) {
          request.release();
        }
      }

      @Override
      public void onComplete() {
        if (request.isRefused) {
          super.onCancel(); // the handler has not ended the call, and may have open watches
        } else {
          super.onComplete();
        }
      }
    };
  }

  /** Returns the client that a connection takes turns as, since its caller is not known yet. */
  @SuppressWarnings("exports") // the JSON gateway uses the same Netty
  public static ClientId clientOf(Channel channel) {
    return new ClientId(
        channel.remoteAddress() instanceof InetSocketAddress remote
            ? ClientNetwork.of(remote.getAddress())
            : "",
        channel.id());
  }

  private static Object connection(ServerCall<?, ?> call) {
    return call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR)
            instanceof InetSocketAddress address
        ? address
        : Integer.valueOf(new CallConnection(call, null).port());
  }

  /** The current message of a call. The message of a short call counts until the call has ended. */
  private final class Request extends ServerStreamTracer {
    private final ByteBudget.Share share = budget.newShare();
    private final StreamWindows.@Nullable Window window;
    private volatile @Nullable ServerCall<?, ?> call;
    private volatile @Nullable Deadline deadline;
    private volatile boolean isRefused;

    /** Ends when gRPC may read the first message; null unless that may be compressed. */
    private volatile @Nullable CompletableFuture<Boolean> mayRead;

    // Guarded by this.
    private @Nullable CompletableFuture<Boolean> arrival;
    private @Nullable LargeMessage large;
    private long heldBytes;
    private long unaskedBytes;
    private long wireBytes;
    private long plainBytes;
    private boolean isClosed;

    Request(StreamWindows.@Nullable Window window) {
      this.window = window;
    }

    @Override
    public Context filterContext(Context context) {
      return context.withValue(REQUEST, this);
    }

    @Override
    public synchronized void inboundMessage(int number) {
      wireBytes = 0;
      plainBytes = 0;
      long bytes = window == null ? 0 : window.bytesIfLarge(number);
      // A call with one message fails at the end of a second.
      if (window != null && bytes > 0 && large == null && !isRefused && !isClosed) {
        awaitTurn(new LargeMessage(window, bytes, false), false);
      }
    }

    private void awaitTurn(LargeMessage message, boolean hasHadTurn) {
      large = message;
      Deadline end = deadline;
      long nanosLeft = end == null ? Long.MAX_VALUE : end.timeRemaining(TimeUnit.NANOSECONDS);
      message.closing = message.stream.close(message::cannotWait);
      message.stream.turns().add(message, message.bytes, nanosLeft, hasHadTurn);
      count();
    }

    /** Makes the first message wait if it inflates to much. gRPC inflates whatever it reads. */
    void expectCompression() {
      if (window != null) {
        mayRead = new CompletableFuture<>();
        window.listen(new Compressed(window));
      }
    }

    private void letRead() {
      CompletableFuture<Boolean> gate = mayRead;
      if (gate != null) {
        gate.complete(true);
      }
    }

    /** Returns the call for the handler, whose wish to read may have to wait. */
    <Q, R> ServerCall<Q, R> gate(ServerCall<Q, R> whole) {
      CompletableFuture<Boolean> gate = mayRead;
      return gate == null
          ? whole
          : new SimpleForwardingServerCall<>(whole) {
            @Override
            public void request(int messages) {
              var _ = gate.thenRun(() -> super.request(messages));
            }
          };
    }

    @Override
    public synchronized void inboundMessageRead(int number, long wireSize, long plainSize) {
      if (large != null && !large.hasBegun) { // an early stream has HTTP/2's own, larger window
        large.end(true);
        large = null;
        count();
      } else if (large != null && large.turn != null) {
        large.turn.arrived(large.bytes);
      }
    }

    @Override
    public synchronized void inboundWireSize(long bytes) {
      wireBytes += bytes;
      if (large != null && large.turn != null) {
        large.turn.progressed();
      }
      count();
    }

    private synchronized void arrived(boolean isInTime) {
      if (!isInTime && arrival != null) { // otherwise the handler may have the message by now
        refuse(Problems.requestTooSlow(readTimeout));
      }
    }

    @Override
    public synchronized void inboundUncompressedSize(long bytes) {
      plainBytes += bytes;
      count();
    }

    private void count() {
      if (isRefused || isClosed) {
        return;
      }
      boolean waits = large != null && !large.hasBegun;
      long size = Math.max(wireBytes, plainBytes);
      long bytes = large == null ? size : large.bytesWithoutTurn(size);
      noteUnasked(waits || bytes > StreamWindows.NARROW_BYTES ? bytes : 0);
      if (waits && window != null) {
        window.noteShortage();
      }
      long counted = waits || bytes > ByteBudget.SMALL_BYTES ? bytes : 0;
      if (!share.count(counted) || !hold(counted)) {
        refuse(Problems.noMemoryForRequest());
      } else if (arrival == null && !waits && (large != null || size > ByteBudget.SMALL_BYTES)) {
        arrival = new CompletableFuture<>();
        var _ =
            arrival
                .completeOnTimeout(false, readTimeout.toMillis(), TimeUnit.MILLISECONDS)
                .thenAccept(this::arrived);
      }
    }

    private void noteUnasked(long bytes) {
      if (window != null && bytes != unaskedBytes) {
        window.addUnasked(bytes - unaskedBytes);
        unaskedBytes = bytes;
      }
    }

    /** Returns whether the other calls of the connection leave enough for other connections. */
    private boolean hold(long bytes) {
      ServerCall<?, ?> known = call;
      if (bytes == heldBytes || known == null) {
        return true;
      }
      Long all =
          held.merge(connection(known), bytes - heldBytes, (a, b) -> a + b == 0 ? null : a + b);
      heldBytes = bytes;
      return bytes == 0 || all == null || budget.isFair(all - bytes);
    }

    private synchronized void release() {
      share.release();
      var _ = hold(0);
      noteUnasked(0);
      if (large != null) {
        large.end(false);
        large = null;
      }
    }

    private synchronized void refuse(Problem why) {
      ServerCall<?, ?> refused = call;
      if (refused != null && !isClosed) {
        isRefused = true;
        release();
        StatusRuntimeException error = errors.apply(why);
        refused.close(
            error.getStatus(), Objects.requireNonNullElseGet(error.getTrailers(), Metadata::new));
      }
    }

    private synchronized void stopTimer() {
      if (arrival != null) {
        arrival.complete(true);
        arrival = null;
      }
    }

    @Override
    public synchronized void streamClosed(Status status) {
      isClosed = true;
      stopTimer();
      release();
    }

    /**
     * A first message that may be compressed. Only its end names its inflated size, so it takes one
     * turn to arrive, and another if that proves too small.
     */
    private final class Compressed implements StreamWindows.FirstMessage {
      private final StreamWindows.Window stream;

      Compressed(StreamWindows.Window stream) {
        this.stream = stream;
      }

      @Override
      public void arriving(long bytes) {
        if (bytes > messageBytesMax) {
          letRead(); // gRPC refuses it
          return;
        }
        synchronized (Request.this) {
          if (large == null && !isRefused && !isClosed) {
            long usual = Math.min(bytes * USUAL_RATIO, messageBytesMax);
            awaitTurn(new LargeMessage(stream, usual, false), false);
          } else if (large != null && large.turn != null) {
            large.turn.progressed();
          }
        }
      }

      @Override
      public void arrived(long inflatedBytes) {
        if (!needsTurn(Math.min(inflatedBytes, messageBytesMax))) {
          letRead();
        }
      }

      private boolean needsTurn(long bytes) {
        synchronized (Request.this) {
          LargeMessage earlier = large;
          boolean hasHadTurn = earlier != null && earlier.hasBegun;
          if (isRefused || isClosed || (earlier != null && hasHadTurn && bytes <= earlier.bytes)) {
            return false;
          }
          large = null;
          if (earlier != null) {
            earlier.end(true);
          }
          if (stream.isLarge(bytes)) {
            long needed = Math.max(bytes, stream.unaskedBytes());
            awaitTurn(new LargeMessage(stream, needed, true), hasHadTurn);
          }
          return large != null || isRefused;
        }
      }
    }

    /** A message that is, or inflates to, more than its window. The request guards its fields. */
    private final class LargeMessage implements ConnectionTurns.Waiter, BodyTurn.Listener {
      private final StreamWindows.Window stream;
      private final long earlyBytes;
      private final long bytes;
      private final boolean isUnread; // whether it has arrived, and waits to be inflated
      private int closing; // of the stream's window
      private @Nullable BodyTurn turn;
      private volatile boolean hasBegun;
      private boolean hasEnded;

      LargeMessage(StreamWindows.Window stream, long bytes, boolean isUnread) {
        this.isUnread = isUnread;
        this.stream = stream;
        this.bytes = bytes + Fairness.CALL_BYTES;
        earlyBytes = stream.unaskedBytes();
      }

      /** Returns the memory that the turn does not cover, if gRPC has read so many bytes. */
      long bytesWithoutTurn(long readBytes) {
        return hasBegun ? readBytes - bytes : Math.max(readBytes, earlyBytes) + Fairness.CALL_BYTES;
      }

      @Override
      public void ask() {
        synchronized (Request.this) {
          if (!hasEnded) {
            turn = budget.awaitTurn(stream.turns().client(), bytes, this);
          }
        }
      }

      @Override
      public void shed() {
        later(() -> refuse(Problems.of(Refusal.OVERLOADED)));
      }

      void cannotWait() {
        later(
            () -> {
              if (!hasBegun) {
                refuse(Problems.noMemoryBehindProxy());
              }
            });
      }

      @Override
      public void begun() {
        hasBegun = true; // at once, or the first bytes would count twice
        later(
            () -> {
              stream.open();
              count();
            });
        if (isUnread) {
          stream.later(Request.this::letRead); // the handler runs without the request's lock
        }
      }

      @Override
      public void refused() {
        later(() -> refuse(Problems.noMemoryForRequest()));
      }

      @Override
      public void stalled() {
        later(() -> refuse(Problems.requestStalled()));
      }

      private void later(Runnable step) {
        stream.later(
            () -> {
              synchronized (Request.this) {
                if (!hasEnded) {
                  step.run();
                }
              }
            });
      }

      void end(boolean hasArrived) {
        hasEnded = true;
        if (turn != null) {
          turn.end();
        }
        stream.later(
            () -> {
              stream.reset(closing);
              stream.turns().remove(this, bytes, hasArrived);
            });
      }
    }
  }
}
