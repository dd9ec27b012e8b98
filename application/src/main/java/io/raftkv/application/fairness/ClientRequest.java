package io.raftkv.application.fairness;

import io.raftkv.application.api.Origin;
import io.raftkv.application.batching.EventLoops;
import io.raftkv.application.load.RequestTimer;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * One request of a client, from its arrival until its response has left. Each API reports its steps
 * here. Thread-safe.
 */
public final class ClientRequest {
  private static final CompletableFuture<Boolean> ANSWERED =
      CompletableFuture.completedFuture(true);

  private final Connection connection;
  private final boolean isVital;
  private final Executor loop = EventLoops.current();
  private final RequestTimer timer = new RequestTimer();
  private String method = ""; // set before the request is passed on
  private volatile @Nullable Excess excess;

  // Guarded by this.
  private @Nullable CompletableFuture<Boolean> answer; // while the request has a turn for bulk work
  private boolean hasEnded;

  /** The connection on which a request has come. */
  @FunctionalInterface
  public interface Connection {
    /** Returns the client's port, or another number that tells its connections apart. */
    int port();

    /** Returns whether the client no longer waits. Only the request's event loop asks. */
    default boolean isGone() {
      return false;
    }

    /** Returns the time until the client's deadline. */
    default long nanosLeft() {
      return Long.MAX_VALUE;
    }
  }

  /** The origin of a request whose API reports its steps. */
  public interface Tracked extends Origin {
    /** Returns the request. */
    ClientRequest request();
  }

  /**
   * Creates a request, on the thread that has read it.
   *
   * @param isVital whether the request keeps something alive, so that no rate limit may refuse it
   */
  public ClientRequest(Connection connection, boolean isVital) {
    this.connection = connection;
    this.isVital = isVital;
  }

  /** Returns the origin's request. Other origins count as one connection that never ends. */
  public static ClientRequest of(Origin origin) {
    return origin instanceof Tracked tracked ? tracked.request() : untracked(0);
  }

  /** Returns a request whose steps nobody reports, and whose client never goes. */
  public static ClientRequest untracked(int port) {
    ClientRequest request = new ClientRequest(() -> port, false);
    request.ended();
    return request;
  }

  public boolean isVital() {
    return isVital;
  }

  public Connection connection() {
    return connection;
  }

  /** Tells whether the client has gone, on the request's event loop. Any thread may ask. */
  public CompletableFuture<Boolean> checkGone() {
    return CompletableFuture.supplyAsync(connection::isGone, task -> EventLoops.run(loop, task));
  }

  public RequestTimer timer() {
    return timer;
  }

  String method() {
    return method;
  }

  void method(String name) {
    method = name;
  }

  /** Returns the excess for which the request was refused unread; otherwise null. */
  public @Nullable Excess excess() {
    return excess;
  }

  void excess(Excess cause) {
    excess = cause;
  }

  Executor loop() {
    return loop;
  }

  /** Returns whether the request has got a turn for bulk work since its last response. */
  synchronized boolean hasTurn() {
    return answer != null;
  }

  /** Notes a turn for bulk work, and returns its end. */
  synchronized CompletableFuture<?> beginTurn() {
    if (hasEnded) {
      return ANSWERED;
    }
    if (answer == null) {
      answer = new CompletableFuture<>();
    }
    return answer;
  }

  /** Notes that the response, or the next part of a stream, is built. */
  public void answered() {
    endTurn(false);
  }

  /** Notes that the response has left, or never will. */
  public void ended() {
    endTurn(true);
  }

  private void endTurn(boolean isLast) {
    CompletableFuture<Boolean> due;
    synchronized (this) {
      hasEnded |= isLast;
      due = answer;
      answer = null;
    }
    if (due != null) {
      due.complete(true);
    }
  }
}
