package io.raftkv.client;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * The thread of a recipe that holds something in the store. It repeats the recipe's round until the
 * recipe or the client is closed, with a pause after each failure. Thread-safe.
 */
final class RecipeThread implements ClientCore.Pending {
  private static final Duration PAUSE = Duration.ofMillis(250);
  private static final Duration PAUSE_MAX = Duration.ofSeconds(2);

  private final ClientCore core;
  private final String name;
  private final CompletableFuture<Boolean> ended = new CompletableFuture<>();
  private final ReentrantLock lock = new ReentrantLock(); // guards the thread, which is pooled
  private @Nullable Thread thread;
  private volatile boolean isClosed;

  /** One attempt of a recipe. It blocks for as long as it holds, and releases before it ends. */
  interface Round {
    void run() throws InterruptedException;
  }

  /** Creates the thread of a recipe with this name for messages. */
  RecipeThread(ClientCore core, String name) {
    this.core = core;
    this.name = name;
  }

  void start(Round round) {
    isClosed = !core.register(this);
    core.threads().executeBlocking(() -> repeat(round));
  }

  private void repeat(Round round) {
    setThread(Thread.currentThread());
    try {
      String lastCode = "";
      Duration pause = PAUSE;
      while (!isClosed()) {
        try {
          round.run();
          lastCode = "";
          pause = PAUSE;
        } catch (RaftKvException failure) {
          if (!isClosed() && !failure.code().equals(lastCode)) {
            core.losses().note(name + " tries again: " + failure.getMessage(), null);
          }
          lastCode = failure.code();
          TimeUnit.NANOSECONDS.sleep(pause.toNanos());
          pause = Collections.min(List.of(pause.multipliedBy(2), PAUSE_MAX));
        }
      }
    } catch (InterruptedException closed) {
      return; // only the closing interrupts this thread
    } finally {
      setThread(null);
      core.unregister(this);
      ended.complete(true);
    }
  }

  private void setThread(@Nullable Thread running) {
    lock.lock();
    try {
      thread = running;
    } finally {
      lock.unlock();
    }
  }

  boolean isClosed() {
    return isClosed || core.isClosing();
  }

  @Override
  public void clientClosed() {
    lock.lock();
    try {
      boolean wasClosed = isClosed;
      isClosed = true;
      if (!wasClosed && thread != null) { // a second interrupt would cut the release short
        thread.interrupt();
      }
    } finally {
      lock.unlock();
    }
  }

  /** Ends the rounds. Waits for the last one's release, but no longer than the timeout. */
  void close(Duration timeout) {
    clientClosed();
    Blocking.awaitEnd(ended, timeout);
  }

  /** Waits until the future has ended in any way. */
  static void await(CompletableFuture<?> future) throws InterruptedException {
    CountDownLatch done = new CountDownLatch(1);
    var unused = future.whenComplete((result, failure) -> done.countDown());
    done.await();
  }
}
