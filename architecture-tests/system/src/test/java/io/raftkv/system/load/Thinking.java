package io.raftkv.system.load;

import io.raftkv.system.harness.Await;
import java.time.Duration;

/**
 * The pause of a client between its requests. Slow responses make it longer, since clients that
 * kept a busy machine busy would take the processor from the nodes that are starting.
 */
final class Thinking {
  private static final Duration LONGEST = Duration.ofMillis(100);

  private Thinking() {}

  /** Waits twice as long as the last request took, but at least {@code shortest}. */
  static void after(long begunNanos, Duration shortest) {
    long nanos = 2 * (System.nanoTime() - begunNanos);
    Await.pass(Duration.ofNanos(Math.clamp(nanos, shortest.toNanos(), LONGEST.toNanos())));
  }
}
