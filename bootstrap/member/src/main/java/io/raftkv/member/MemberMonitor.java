package io.raftkv.member;

import io.raftkv.member.MemberHealth.State;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Follows the health of a member, and stops it when it fails or is closed. It takes the errors of
 * the member's threads. It tells the program before it makes any call that a broken node could
 * block for ever. Thread-safe.
 */
final class MemberMonitor implements Consumer<Throwable> {
  /** The longest wait for a thread that has called the node. */
  private static final Duration CALL_TIMEOUT = Duration.ofSeconds(1);

  private final CompletableFuture<Void> ready = new CompletableFuture<>();
  private final CompletableFuture<MemberHealth> failure = new CompletableFuture<>();
  private final MemberProbe probe = new MemberProbe();
  private final Executor program;
  private final Duration silenceMax;
  private volatile @Nullable Throwable error;
  private volatile @Nullable MemberHealth end;
  private volatile boolean isClosing;
  private volatile long silentNanos; // only the thread that follows writes it
  private boolean wasReady; // only for that thread
  private boolean hasFailedReady; // only for that thread
  private @Nullable Thread asking; // only for that thread

  /**
   * Creates a monitor.
   *
   * @param program the executor on which the futures complete, since their callbacks may block
   * @param silenceMax the time without an answer of the node after which it has failed
   */
  MemberMonitor(Executor program, Duration silenceMax) {
    this.program = program;
    this.silenceMax = silenceMax;
  }

  @Override
  public void accept(Throwable uncaught) {
    error = uncaught;
  }

  CompletableFuture<Void> ready() {
    return ready.copy();
  }

  CompletableFuture<MemberHealth> failure() {
    return failure.copy();
  }

  MemberHealth health() {
    MemberHealth last = end;
    if (last != null) {
      return last;
    }
    Throwable uncaught = error;
    if (uncaught != null) {
      return new MemberHealth(
          State.FAILED,
          uncaught instanceof OutOfMemoryError ? "out_of_memory" : "internal",
          "a thread of the member has ended by " + uncaught + "; restart the process");
    }
    if (silentNanos > silenceMax.toNanos()) {
      return new MemberHealth(
          State.FAILED,
          "internal",
          "the member or the JDK's timer hangs, as may happen after a full heap; restart the"
              + " process");
    }
    return probe.last().health();
  }

  /** Makes {@link #follow} stop the member. Unpark its thread afterwards. */
  void close() {
    isClosing = true;
  }

  /** Follows the member until it has failed or is closed, and then stops it. Blocks. */
  void follow(MemberRun run) {
    while (!tick(run)) {
      pause();
    }
    probe.close();
    awaitBriefly(Objects.requireNonNull(asking));
    if (health().state() == State.FAILED) {
      run.abort(); // it closes the peers' port first, so that the others go on even if it hangs
    } else {
      run.stop();
    }
  }

  /** A pause of the whole process counts only as one period of silence. */
  private void pause() {
    MemberProbe.Answer before = probe.last();
    long period = before.period().toNanos();
    long began = System.nanoTime();
    var _ = Thread.interrupted(); // only a close ends the member
    LockSupport.parkNanos(period);
    long waited = Math.min(period, System.nanoTime() - began);
    silentNanos = probe.last().number() == before.number() ? silentNanos + waited : 0;
  }

  /** Returns whether the member is to stop. */
  private boolean tick(MemberRun run) {
    try {
      if (asking == null) {
        asking = MemberThreads.ALL.start("raftkv-member-probe", () -> probe.ask(run));
      }
      boolean hasServed = probe.last().wasReady();
      if (hasServed && !wasReady) {
        program.execute(() -> ready.complete(null));
        wasReady = true;
      }
      MemberHealth now = health();
      if (!hasServed && !hasFailedReady && now.code().equals("removed")) { // for good
        program.execute(
            () -> ready.completeExceptionally(new IllegalStateException(now.message())));
        hasFailedReady = true;
      }
      if (now.state() == State.FAILED) {
        end = now;
        awaitBriefly(
            MemberThreads.ALL.start(
                "raftkv-member-log", () -> run.logFailure(now.code(), now.message())));
        program.execute(() -> report(now, hasServed));
        return true;
      }
      if (isClosing) {
        end = MemberHealth.CLOSED;
        program.execute(() -> report(MemberHealth.CLOSED, hasServed));
        return true;
      }
    } catch (OutOfMemoryError noRoom) {
      return false; // the step is repeated
    }
    return false;
  }

  private static void awaitBriefly(Thread thread) {
    try {
      var _ = thread.join(CALL_TIMEOUT);
    } catch (InterruptedException early) {
      return; // an interrupt must not reach the node's stop
    }
  }

  private void report(MemberHealth last, boolean hasServed) {
    if (last.state() == State.FAILED) {
      failure.complete(last);
    } else {
      failure.cancel(false);
    }
    if (!hasServed) {
      ready.completeExceptionally(new IllegalStateException(last.message()));
    }
  }
}
