package io.raftkv.client;

import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A candidate in an election, who stands again whenever the leadership ends. It outlasts any
 * outage, and has a thread of its own. Thread-safe.
 *
 * <p>A leader may be paused, and deposed meanwhile. So its writes need {@link HeldLock#stillHeld},
 * or its {@link HeldLock#token}.
 */
public final class Candidate implements AutoCloseable {
  private static final Duration PAUSE_AFTER_THROW = Duration.ofSeconds(1);

  private final ClientCore core;
  private final Duration deadline;
  private final Lock lock;
  private final ByteSequence value;
  private final LeaderListener listener;
  private final String name;
  private final RecipeThread thread;
  private volatile @Nullable HeldLock leadership;
  private volatile @Nullable Thread callingListener;

  /** Ends the present leadership, with whether {@code elected} has thrown. */
  private volatile CompletableFuture<Boolean> resignation =
      CompletableFuture.completedFuture(false);

  /**
   * Completes when the listener has returned from all calls so far, with whether the last threw.
   */
  private volatile CompletableFuture<Boolean> told = CompletableFuture.completedFuture(false);

  Candidate(ClientCore core, Duration deadline, Lock lock, String value, LeaderListener listener) {
    this.core = core;
    this.deadline = deadline;
    this.lock = lock;
    this.value = ByteSequence.utf8(value);
    this.listener = Objects.requireNonNull(listener, "listener");
    name = "the candidate for " + lock.name().toStringUtf8();
    thread = new RecipeThread(core, name);
  }

  Candidate start() {
    thread.start(this::lead);
    return this;
  }

  private void lead() throws InterruptedException {
    RecipeThread.await(told); // an instance whose last work still runs is not fit to lead
    CompletableFuture<Boolean> givenUp = new CompletableFuture<>();
    resignation = givenUp;
    try (HeldLock won = lock.acquire(value, Lock.UNLIMITED).orElseThrow()) {
      CompletableFuture<?> ended = won.lease().ended();
      leadership = won;
      try {
        var unused =
            tell(() -> listener.elected(won))
                .thenAccept(
                    hasThrown -> {
                      if (hasThrown) {
                        givenUp.complete(true);
                      }
                    });
        RecipeThread.await(CompletableFuture.anyOf(ended, givenUp));
      } finally {
        leadership = null;
        CompletableFuture<Boolean> stopped = tell(listener::deposed);
        // The next leader begins only after this one's work has stopped, unless that takes long.
        awaitDespiteClose(CompletableFuture.anyOf(stopped, ended));
      }
    }
    if (givenUp.getNow(false)) {
      TimeUnit.NANOSECONDS.sleep(PAUSE_AFTER_THROW.toNanos());
    }
  }

  /** The closing interrupts this thread once, which must not end the wait. */
  private void awaitDespiteClose(CompletableFuture<?> future) {
    long began = System.nanoTime();
    Blocking.awaitEnd(future, deadline);
    Blocking.awaitEnd(future, deadline.minusNanos(System.nanoTime() - began));
  }

  /** Calls the listener after all earlier calls, and returns whether it has thrown. */
  private CompletableFuture<Boolean> tell(Runnable call) {
    CompletableFuture<Boolean> next =
        told.thenApplyAsync(
            before -> {
              callingListener = Thread.currentThread();
              try {
                call.run();
                return false;
              } catch (Throwable thrown) {
                core.losses().note("the listener of " + name + " threw " + thrown, thrown);
                return true;
              } finally {
                callingListener = null;
              }
            },
            core.threads().callbacks());
    told = next;
    return next;
  }

  /** Returns whether this candidate certainly leads, as {@link HeldLock#isHeld} tells. */
  public boolean isLeader() {
    return leadership().isPresent();
  }

  /** Returns the leadership with its fencing token; empty unless this candidate leads. */
  public Optional<HeldLock> leadership() {
    return Optional.ofNullable(leadership).filter(HeldLock::isHeld);
  }

  /**
   * Lets the next candidate lead once {@link LeaderListener#deposed} has returned, and stands
   * again. Does nothing unless this candidate leads. Does not block.
   */
  public void resign() {
    CompletableFuture<Boolean> present = resignation;
    if (leadership != null) {
      present.complete(false);
    }
  }

  /**
   * Leaves the election for good. A leader is first {@linkplain LeaderListener#deposed deposed},
   * and then lets the next one lead. Blocks for twice the deadline of a call at most; within a
   * callback, it does not block.
   */
  @Override
  public void close() {
    long began = System.nanoTime();
    Duration timeout =
        Thread.currentThread().equals(callingListener) ? Duration.ZERO : deadline.multipliedBy(2);
    thread.close(timeout);
    Blocking.awaitEnd(told, timeout.minusNanos(System.nanoTime() - began));
  }
}
