package io.raftkv.application.health;

import io.raftkv.application.api.kv.ReadConsistency;
import io.raftkv.application.log.ReadGate;
import io.raftkv.application.port.log.ReadBarrier;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Makes linearizable reads after a node's start until one returns promptly. The first read ends
 * once the node has applied all that was acknowledged before. Under load it lacks later entries
 * then, and the next read waits for those.
 */
public final class ReadWarmup {
  /** The longest time for a read in a node that is ready. */
  static final Duration PROMPT = Duration.ofSeconds(1);

  /**
   * The time after the first response when the node counts as ready all the same. If every read
   * takes long, a slow node is better than none.
   */
  static final Duration TIMEOUT = Duration.ofSeconds(15);

  private final ReadGate readGate;
  private final LongSupplier nanoTime;
  private CompletableFuture<?> underWay = CompletableFuture.completedFuture(null);
  private volatile @Nullable Long firstResponseNanos; // the time of the first response
  private volatile boolean prompt;

  public ReadWarmup(ReadGate readGate, LongSupplier nanoTime) {
    this.readGate = readGate;
    this.nanoTime = nanoTime;
  }

  /** Returns whether the node answers reads promptly. The result stays true. */
  boolean arePrompt() {
    return prompt;
  }

  /**
   * Makes the next read, unless one was prompt or is under way. One thread calls this method at
   * regular intervals. Does not block.
   */
  public void tick() {
    if (!prompt && underWay.isDone()) {
      long began = nanoTime.getAsLong();
      underWay =
          readGate
              .whenReadable(ReadConsistency.LINEARIZABLE)
              .thenAccept(reached -> recordRead(reached, began));
    }
  }

  private void recordRead(ReadBarrier.Reached reached, long began) {
    if (reached.refusal() == null) {
      long now = nanoTime.getAsLong();
      Long first = firstResponseNanos;
      firstResponseNanos = first == null ? now : first;
      prompt =
          now - began <= PROMPT.toNanos() || (first != null && now - first >= TIMEOUT.toNanos());
    }
  }
}
