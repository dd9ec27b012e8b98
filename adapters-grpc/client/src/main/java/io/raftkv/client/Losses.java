package io.raftkv.client;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The last failures of a client's watches, leases and recipes. Thread-safe. */
final class Losses {
  private static final int KEPT_MAX = 10;
  private static final Duration KEPT = Duration.ofMinutes(10);

  private final Deque<Loss> losses = new ArrayDeque<>();

  private final ClientThreads threads;

  private record Loss(long atNanos, String text) {}

  Losses(ClientThreads threads) {
    this.threads = threads;
  }

  /** Notes a loss. It is also logged, since the application may not wait for it. */
  void add(String what, RaftKvException why) {
    note(what + " has ended: " + why.getMessage(), null);
  }

  /** Notes another failure. The log gets it from a thread that may block. */
  void note(String text, @Nullable Throwable cause) {
    threads.executeBlocking(
        () ->
            System.getLogger(RaftKvClient.class.getName())
                .log(System.Logger.Level.WARNING, text, cause));
    synchronized (this) {
      losses.addFirst(new Loss(System.nanoTime(), text));
      if (losses.size() > KEPT_MAX) {
        losses.removeLast();
      }
    }
  }

  synchronized List<String> recent() {
    losses.removeIf(loss -> System.nanoTime() - loss.atNanos() > KEPT.toNanos());
    return losses.stream().map(Loss::text).toList();
  }
}
