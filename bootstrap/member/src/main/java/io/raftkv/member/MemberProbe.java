package io.raftkv.member;

import io.raftkv.member.MemberHealth.State;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * Asks a node for its health, again and again. No other thread may ask: after a full heap, a lock
 * of the node can stay locked for ever. Thread-safe.
 */
final class MemberProbe {
  private static final Duration STARTING_PERIOD = Duration.ofMillis(20);
  private static final Duration PERIOD = Duration.ofMillis(500);

  private volatile Answer last =
      new Answer(0, false, new MemberHealth(State.NOT_READY, "starting", "the member is starting"));
  private volatile CompletableFuture<Boolean> pause = new CompletableFuture<>();
  private volatile boolean isClosed;

  /**
   * One answer of the node.
   *
   * @param number the count of answers so far
   * @param wasReady whether this or an earlier answer was that the node is ready
   */
  record Answer(long number, boolean wasReady, MemberHealth health) {
    /** Returns the time after which the next answer is due. */
    Duration period() {
      return wasReady ? PERIOD : STARTING_PERIOD;
    }
  }

  Answer last() {
    return last;
  }

  /**
   * Asks until the probe is closed. Blocks. It pauses by the JDK's timer, so that the answers also
   * cease if a full heap has ended that thread, without which the node has no timeouts.
   */
  void ask(MemberRun run) {
    while (!isClosed) {
      try {
        MemberHealth now = healthOf(run);
        last = new Answer(last.number() + 1, last.wasReady() || now.isReady(), now);
        pause = new CompletableFuture<>();
        if (!isClosed) {
          var _ =
              pause.completeOnTimeout(true, last.period().toNanos(), TimeUnit.NANOSECONDS).join();
        }
      } catch (OutOfMemoryError noRoom) {
        var _ = Thread.interrupted();
        LockSupport.parkNanos(PERIOD.toNanos()); // the question changes nothing, and is repeated
      }
    }
  }

  private static MemberHealth healthOf(MemberRun run) {
    Map.Entry<String, String> fatal = run.fatalCondition();
    if (fatal != null) {
      return new MemberHealth(State.FAILED, fatal.getKey(), fatal.getValue());
    }
    Map.Entry<String, String> why = run.notReady();
    return why == null
        ? MemberHealth.READY
        : new MemberHealth(State.NOT_READY, why.getKey(), why.getValue());
  }

  void close() {
    isClosed = true;
    pause.complete(false);
  }
}
