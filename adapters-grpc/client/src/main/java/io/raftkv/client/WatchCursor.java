package io.raftkv.client;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A watch whose signals the caller takes one by one. Thread-safe, but the signals are in order only
 * for a single thread.
 */
public final class WatchCursor implements AutoCloseable {
  private final ReentrantLock lock = new ReentrantLock(); // guards the fields below
  private final Condition changed = lock.newCondition();
  private @Nullable WatchSignal signal;
  private @Nullable Consumer<@Nullable Throwable> taken;
  private boolean ended;
  private @Nullable WatchHandle handle;

  private WatchCursor() {}

  static WatchCursor open(ClientCore core, WatchQuery query) {
    WatchCursor cursor = new WatchCursor();
    WatchHandle handle = WatchSession.start(core, query, cursor::accept);
    cursor.handle(handle);
    var unused = ClientFuture.own(handle.done()).whenComplete((end, failure) -> cursor.end());
    return cursor;
  }

  private void handle(WatchHandle watch) {
    lock.lock();
    try {
      handle = watch;
    } finally {
      lock.unlock();
    }
  }

  private void accept(WatchSignal next, Consumer<@Nullable Throwable> done) {
    lock.lock();
    try {
      if (ended) {
        return; // no caller will take it
      }
      signal = next;
      taken = done;
      changed.signalAll();
    } finally {
      lock.unlock();
    }
  }

  private void end() {
    lock.lock();
    try {
      ended = true;
      changed.signalAll();
    } finally {
      lock.unlock();
    }
  }

  /**
   * Returns the next signal, and waits for it if necessary.
   *
   * @return the signal; empty if none came in time, or if the watch was closed
   * @throws RaftKvException if the watch cannot continue
   * @throws InterruptedException if the thread is interrupted, which does not end the watch
   */
  public Optional<WatchSignal> next(Duration timeout) throws InterruptedException {
    WatchSignal next;
    Consumer<@Nullable Throwable> done;
    lock.lock();
    try {
      long left = timeout.toNanos();
      while (signal == null && !ended && left > 0) {
        left = changed.awaitNanos(left);
      }
      next = signal;
      done = taken;
      signal = null;
      taken = null;
    } finally {
      lock.unlock();
    }
    if (next == null || done == null) {
      check();
      return Optional.empty();
    }
    done.accept(null);
    return Optional.of(next);
  }

  private void check() throws InterruptedException {
    WatchHandle watch = handle;
    if (watch != null && watch.done().isCompletedExceptionally()) {
      try {
        watch.done().get();
      } catch (ExecutionException failed) {
        if (failed.getCause() instanceof RaftKvException failure) {
          throw failure.withCallerStack();
        }
        throw new IllegalStateException("a watch failed with an unexpected exception", failed);
      }
    }
  }

  /** Returns whether the watch has ended and all its signals were taken. */
  public boolean isEnded() {
    lock.lock();
    try {
      return ended && signal == null;
    } finally {
      lock.unlock();
    }
  }

  /** Ends the watch, and drops a signal that was not taken. */
  @Override
  public void close() {
    WatchHandle watch = handle;
    if (watch != null) {
      watch.close();
    }
    lock.lock();
    try {
      ended = true;
      signal = null;
      taken = null;
      changed.signalAll();
    } finally {
      lock.unlock();
    }
  }
}
