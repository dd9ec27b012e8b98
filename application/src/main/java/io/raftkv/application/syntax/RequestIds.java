package io.raftkv.application.syntax;

import io.raftkv.application.trace.RequestTrace;
import io.raftkv.application.trace.TraceParent;
import java.util.concurrent.atomic.AtomicLong;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the ids of requests: the client's id if that is well-formed, otherwise a new one.
 * Thread-safe.
 */
public final class RequestIds {
  private final String prefix;
  private final AtomicLong given = new AtomicLong();

  /** Creates ids that begin with a random number, which tells them from those of other nodes. */
  public RequestIds(RandomGenerator random) {
    prefix = Long.toHexString(random.nextLong()) + "-";
  }

  /**
   * Returns the ids under which logs know a request.
   *
   * @param fromClient the client's id for the request; a new id replaces a malformed or missing one
   * @param traceparent the header {@code traceparent}; null or malformed if the request has no
   *     trace
   */
  public RequestTrace choose(@Nullable String fromClient, @Nullable String traceparent) {
    TraceParent parent = TraceParent.parse(traceparent);
    return fromClient != null && RequestTrace.isRequestId(fromClient)
        ? new RequestTrace(fromClient, parent, true)
        : new RequestTrace(next(), parent, parent != null);
  }

  /** Returns a new id, which no other request gets. */
  public String next() {
    return prefix + Long.toHexString(given.incrementAndGet());
  }
}
