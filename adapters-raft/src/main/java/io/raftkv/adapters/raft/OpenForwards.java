package io.raftkv.adapters.raft;

import io.raftkv.application.port.log.AppendReply;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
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

  private final Map<CompletableFuture<AppendReply>, Sent> open = new ConcurrentHashMap<>();
  private final LongSupplier nanoTime;

  private record Sent(String leaderId, long atNanos) {}

  OpenForwards(LongSupplier nanoTime) {
    this.nanoTime = nanoTime;
  }

  void add(CompletableFuture<AppendReply> reply, String leaderId) {
    open.put(reply, new Sent(leaderId, nanoTime.getAsLong()));
  }

  void remove(CompletableFuture<AppendReply> reply) {
    open.remove(reply);
  }

  /** Reports an unknown outcome for the batches that wait for a sick node that no longer leads. */
  void abandon(String leaderId, Predicate<String> isSick) {
    long now = nanoTime.getAsLong();
    open.forEach(
        (reply, sent) -> {
          if (!sent.leaderId().equals(leaderId)
              && now - sent.atNanos() >= GRACE.toNanos()
              && isSick.test(sent.leaderId())
              && open.remove(reply, sent)) {
            reply.complete(
                new AppendReply.Unknown(
                    "the former leader " + sent.leaderId() + " is slow, or does not answer"));
          }
        });
  }
}
