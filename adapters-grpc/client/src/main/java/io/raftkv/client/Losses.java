package io.raftkv.client;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;

/** The last watches and leases of a client that have ended against its will. Thread-safe. */
final class Losses {
  private static final int KEPT_MAX = 10;
  private static final Duration KEPT = Duration.ofMinutes(10);

  private final Deque<Loss> losses = new ArrayDeque<>();

  private record Loss(long atNanos, String text) {}

  /** Notes a loss. It is also logged, since the application may not wait for it. */
  void add(String what, RaftKvException why) {
    String text = what + " has ended: " + why.getMessage();
    System.getLogger(RaftKvClient.class.getName()).log(System.Logger.Level.WARNING, text);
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
