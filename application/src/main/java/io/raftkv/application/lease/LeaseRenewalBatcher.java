package io.raftkv.application.lease;

import io.raftkv.application.api.Refusal;
import io.raftkv.application.port.log.LeaseRenewer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Sends the lease renewals and time-to-live requests of this node's clients to the leader in
 * batches, because the leader has to confirm its leadership for each batch. An idle queue sends a
 * single request at once. Under load the next batch waits for {@link #PERIOD}. It waits less if the
 * callers of the last one come back at once with the next request, because they would only wait.
 * Thread-safe.
 */
public final class LeaseRenewalBatcher {
  /** The longest time between two batches, in which requests of many callers gather. */
  private static final Duration PERIOD = Duration.ofMillis(20);

  /** The time in which a caller that has nothing else to do asks again. */
  private static final Duration AT_ONCE = Duration.ofMillis(1);

  /** The size of a batch from which on the next one may come sooner. */
  private static final int FEW = 16;

  /** The number of times that the callers of such a batch are counted, since they may be slow. */
  static final int CHECKS = 6;

  /** The pause before the next batch if the last one has to be repeated. */
  private static final Duration RETRY_PAUSE = Duration.ofMillis(20);

  private static final int BATCH_MAX = 10_000;

  private final LeaseRenewer leader;
  private final Duration timeout;
  private final LongSupplier nanoTime;
  private final BiConsumer<Duration, Runnable> timer;

  // Guarded by this.
  private final Deque<Waiting> queue = new ArrayDeque<>();
  private boolean busy; // whether a batch is under way, or planned

  private record Waiting(
      long lease,
      boolean renews,
      long authRevision,
      long sinceNanos,
      CompletableFuture<Reply> reply) {}

  /** The reply to one request. */
  public sealed interface Reply {
    /** The lease exists. Its remaining time counts from the moment of the reply. */
    record Remaining(Duration time, long revision) implements Reply {}

    /** The lease does not exist. */
    record Gone() implements Reply {}

    /** The auth state has changed since the caller was authorized. Nothing was renewed. */
    record AccessChanged() implements Reply {}

    /** The leader could not be asked. */
    record Refused(Refusal why) implements Reply {}
  }

  /**
   * Creates a queue that repeats a request until the timeout.
   *
   * @param timer runs a short task after the time
   */
  public LeaseRenewalBatcher(
      LeaseRenewer leader,
      Duration timeout,
      LongSupplier nanoTime,
      BiConsumer<Duration, Runnable> timer) {
    this.leader = leader;
    this.timeout = timeout;
    this.nanoTime = nanoTime;
    this.timer = timer;
  }

  /**
   * Renews the lease.
   *
   * @param authRevision the revision by which the caller was authorized, as in {@link
   *     LeaseRenewer.Request}
   */
  public CompletableFuture<Reply> renew(long lease, long authRevision) {
    return enqueue(lease, true, authRevision);
  }

  /** Asks how long the lease still lives. */
  public CompletableFuture<Reply> remaining(long lease) {
    return enqueue(lease, false, Long.MAX_VALUE);
  }

  private CompletableFuture<Reply> enqueue(long lease, boolean renews, long authRevision) {
    Waiting waiting =
        new Waiting(lease, renews, authRevision, nanoTime.getAsLong(), new CompletableFuture<>());
    synchronized (this) {
      queue.add(waiting);
      if (busy) {
        return waiting.reply();
      }
      busy = true;
    }
    sendNext();
    return waiting.reply();
  }

  private void sendNext() {
    List<Waiting> renewals = new ArrayList<>();
    List<Waiting> others = new ArrayList<>();
    long authRevision = Long.MAX_VALUE;
    synchronized (this) {
      if (queue.isEmpty()) {
        busy = false;
        return;
      }
      while (!queue.isEmpty() && renewals.size() + others.size() < BATCH_MAX) {
        Waiting next = queue.remove();
        (next.renews() ? renewals : others).add(next);
        authRevision = Math.min(authRevision, next.authRevision());
      }
    }
    long began = nanoTime.getAsLong();
    LeaseRenewer.Request request =
        new LeaseRenewer.Request(authRevision, leases(renewals), leases(others));
    List<Waiting> batch = new ArrayList<>(renewals);
    batch.addAll(others);
    CompletableFuture<LeaseRenewer.Response> response;
    try {
      response = leader.send(request);
    } catch (RuntimeException error) {
      response = CompletableFuture.failedFuture(error);
    }
    var _ = response.whenComplete((received, error) -> finish(batch, began, received, error));
  }

  private static List<Long> leases(List<Waiting> requests) {
    return requests.stream().map(Waiting::lease).toList();
  }

  private void finish(
      List<Waiting> batch,
      long began,
      LeaseRenewer.@Nullable Response response,
      @Nullable Throwable error) {
    List<Waiting> again = new ArrayList<>();
    long took = nanoTime.getAsLong() - began;
    switch (response) {
      case null -> {
        Throwable why = error == null ? new IllegalStateException("no answer") : error;
        batch.forEach(waiting -> waiting.reply().completeExceptionally(why));
      }
      case LeaseRenewer.Response.Remaining(List<Long> millis, long revision) -> {
        for (int i = 0; i < batch.size(); i++) {
          long left = millis.get(i);
          if (left == LeaseRenewer.ENDING) {
            again.add(batch.get(i));
          } else {
            batch.get(i).reply().complete(reply(left, took, revision));
          }
        }
      }
      case LeaseRenewer.Response.AccessChanged _ ->
          batch.forEach(
              waiting -> {
                if (waiting.authRevision() == Long.MAX_VALUE) {
                  again.add(waiting);
                } else {
                  waiting.reply().complete(new Reply.AccessChanged());
                }
              });
      case LeaseRenewer.Response.Refused(Refusal why) -> {
        if (why == Refusal.NO_LEADER) {
          again.addAll(batch);
        } else {
          batch.forEach(waiting -> waiting.reply().complete(new Reply.Refused(why)));
        }
      }
    }
    if (repeat(again)) {
      timer.accept(RETRY_PAUSE, this::sendNext);
    } else {
      int checks = batch.size() >= FEW ? CHECKS : 1;
      timer.accept(AT_ONCE, () -> sendUnlessMoreWillCome(batch.size(), checks));
    }
  }

  /** Sends the next batch if most callers of the last one are back. Else waits for more. */
  private void sendUnlessMoreWillCome(int lastBatch, int checks) {
    boolean sends;
    synchronized (this) {
      sends =
          (queue.isEmpty() && checks == 1)
              || (lastBatch >= FEW && queue.size() >= lastBatch * 3 / 4);
    }
    if (sends) {
      sendNext();
    } else if (checks > 1) {
      timer.accept(AT_ONCE, () -> sendUnlessMoreWillCome(lastBatch, checks - 1));
    } else {
      timer.accept(PERIOD.minus(AT_ONCE.multipliedBy(CHECKS)), this::sendNext);
    }
  }

  /** Returns the reply for a time that counts from before the request was sent. */
  private static Reply reply(long leftMillis, long tookNanos, long revision) {
    return leftMillis == LeaseRenewer.GONE
        ? new Reply.Gone()
        : new Reply.Remaining(
            Duration.ofMillis(Math.max(0, leftMillis - (tookNanos + 999_999) / 1_000_000)),
            revision);
  }

  /** Queues the requests again, in front, unless they have waited for too long. */
  private boolean repeat(List<Waiting> again) {
    long now = nanoTime.getAsLong();
    List<Waiting> late = new ArrayList<>();
    synchronized (this) {
      for (Waiting waiting : again.reversed()) {
        if (now - waiting.sinceNanos() >= timeout.toNanos()) {
          late.add(waiting);
        } else {
          queue.addFirst(waiting);
        }
      }
    }
    late.forEach(waiting -> waiting.reply().complete(new Reply.Refused(Refusal.NO_LEADER)));
    return late.size() < again.size();
  }
}
