package io.raftkv.application.port.log;

import io.raftkv.application.api.Refusal;
import io.raftkv.application.api.kv.Leases;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Renews leases, and reports how long they still live. Only the leader of the log knows the times.
 * Thread-safe.
 */
@FunctionalInterface
public interface LeaseRenewer {
  /** The renewer of a log without a clock for leases. */
  LeaseRenewer NONE =
      _ -> CompletableFuture.completedFuture(new Response.Refused(Refusal.SHUTTING_DOWN));

  /** The remaining time of a lease that does not exist. */
  long GONE = -1;

  /**
   * The remaining time of a lease that is being ended, or whose checkpoint is being cleared, for a
   * renewal. The end may still fail, so the request has to be repeated until the lease is gone or
   * renewed.
   */
  long ENDING = -2;

  /** Handles a request. Does not block. */
  CompletableFuture<Response> send(Request request);

  /**
   * A request about many leases.
   *
   * @param authRevision the auth revision at which the renewing callers were authorized; {@code
   *     Long.MAX_VALUE} if nobody has to be authorized
   * @param renewed the leases to give their full time again
   * @param queried the leases whose times are only asked for
   */
  record Request(long authRevision, List<Long> renewed, List<Long> queried) {
    public Request {
      renewed = List.copyOf(renewed);
      queried = List.copyOf(queried);
    }
  }

  /** The response to a request. */
  sealed interface Response {
    /**
     * The remaining times, each in milliseconds from the moment when the leader got the request.
     *
     * @param millis the times of the renewed leases, then those of the others; {@link #GONE} or
     *     {@link #ENDING} for a lease without one
     * @param revision the leader's revision at that moment, or {@link Leases#UNKNOWN_REVISION}
     */
    record Remaining(List<Long> millis, long revision) implements Response {

      public Remaining {
        millis = List.copyOf(millis);
      }
    }

    /** The auth state has changed since the callers were authorized. Nothing was renewed. */
    record AccessChanged() implements Response {}

    /**
     * No leader has responded. The request may be repeated, even if the renewals were made.
     *
     * @param why {@link Refusal#NO_LEADER} if another attempt may succeed soon
     */
    record Refused(Refusal why) implements Response {}
  }
}
