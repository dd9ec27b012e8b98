package io.raftkv.adapters.raft;

import io.raftkv.application.port.log.AppendReply;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

/**
 * The batches that this node has sent to a leader, and that lack a response. A former leader whose
 * disk or network hangs gives none, and later writes would queue behind these batches until their
 * timeout. Thread-safe.
 */
final class OpenForwards {
  /** The time that even a sick node gets for its response, since that makes the outcome known. */
  static final Duration GRACE = Duration.ofSeconds(1);

  private final Map<Long, Sent> open = new ConcurrentHashMap<>();
  private final AtomicLong numbers = new AtomicLong();
  private final LongSupplier nanoTime;

  private record Sent(CompletableFuture<AppendReply> reply, String leaderId, long atNanos) {}

  OpenForwards(LongSupplier nanoTime) {
    this.nanoTime = nanoTime;
  }

  /** Notes a batch, and returns its number for {@link #remove}. */
  long add(CompletableFuture<AppendReply> reply, String leaderId) {
    long number = numbers.incrementAndGet();
    open.put(number, new Sent(reply, leaderId, nanoTime.getAsLong()));
    return number;
  }

  void remove(long number) {
    open.remove(number);
  }

  /** Reports an unknown outcome for the batches that wait for a sick node that no longer leads. */
  void abandon(String leaderId, Predicate<String> isSick) {
    long now = nanoTime.getAsLong();
    open.forEach(
        (number, sent) -> {
          if (!sent.leaderId().equals(leaderId)
              && now - sent.atNanos() >= GRACE.toNanos()
              && isSick.test(sent.leaderId())
              && open.remove(number) != null) {
            sent.reply()
                .complete(
                    new AppendReply.Unknown(
                        "the former leader " + sent.leaderId() + " is slow, or does not answer"));
          }
        });
  }
}
