package io.raftkv.application.port.log;

import io.raftkv.application.api.Refusal;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Tells how long leases still live, and renews them. Only the leader of the log knows the times.
 * Safe for any thread.
 */
@FunctionalInterface
public interface LeaseRenewer {
  /** The answer of a log without a clock for leases. */
  LeaseRenewer NONE =
      _ -> CompletableFuture.completedFuture(new Response.Refused(Refusal.SHUTTING_DOWN));

  /** The remaining time of a lease that does not exist. */
  long GONE = -1;

  /**
   * The remaining time of a lease that is being ended, for a renewal. The end may still fail, so
   * the question has to be repeated until the lease is gone or renewed.
   */
  long ENDING = -2;

  /** Answers a question. Does not block. */
  CompletableFuture<Response> ask(Request question);

  /**
   * A question about many leases.
   *
   * @param directoryRevision the revision of the directory by which those who renew were judged;
   *     {@code Long.MAX_VALUE} if nobody has to be judged
   * @param renewed the leases to give their full time again
   * @param asked the leases whose times are only asked for
   */
  record Request(long directoryRevision, List<Long> renewed, List<Long> asked) {
    /** Keeps its own copies of the lists. */
    public Request {
      renewed = List.copyOf(renewed);
      asked = List.copyOf(asked);
    }
  }

  /** The answer to a question. */
  sealed interface Response {
    /**
     * The remaining times, each in milliseconds from the moment when the leader got the question.
     *
     * @param millis the times of the renewed leases, then those of the others; {@link #GONE} or
     *     {@link #ENDING} for a lease without one
     */
    record Remaining(List<Long> millis) implements Response {
      /** Keeps its own copy of the list. */
      public Remaining {
        millis = List.copyOf(millis);
      }
    }

    /** The directory has changed since the callers were judged. Nothing was renewed. */
    record AccessChanged() implements Response {}

    /**
     * No leader has answered. The question may be repeated, even if the renewals were made.
     *
     * @param why {@link Refusal#NO_LEADER} if another attempt may succeed soon
     */
    record Refused(Refusal why) implements Response {}
  }
}
