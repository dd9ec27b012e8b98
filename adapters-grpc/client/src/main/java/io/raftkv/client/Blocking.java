package io.raftkv.client;

import java.time.Duration;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/** A helper of the blocking methods, which waits for the result of a call. */
final class Blocking {
  private Blocking() {}

  /**
   * Returns the result of the call.
   *
   * @throws RaftKvException if the call fails, or if the thread is interrupted, which gives up the
   *     call
   */
  static <T extends @Nullable Object> T of(CompletableFuture<T> future) {
    try {
      return future.get();
    } catch (InterruptedException e) {
      if (future instanceof RetriedCall<?, ?, ?> call) {
        call.abandon(RaftKvException.INTERRUPTED, "the thread that waited was interrupted");
      }
      try {
        return future.get(); // the call has ended: given up, or just before
      } catch (ExecutionException failed) {
        throw unwrapped(failed);
      } catch (InterruptedException again) {
        throw new IllegalStateException("a call was given up but did not end", again);
      } finally {
        Thread.currentThread().interrupt();
      }
    } catch (ExecutionException failed) {
      throw unwrapped(failed);
    } catch (CancellationException cancelled) {
      throw new IllegalStateException("a blocking call was cancelled", cancelled);
    }
  }

  /**
   * Waits until the call has ended in any way, even in an interrupted thread, which must release
   * its locks, too. The timeout or a further interrupt ends the wait, but not the call.
   */
  static void awaitEnd(CompletableFuture<?> call, Duration timeout) {
    boolean isInterrupted = Thread.interrupted();
    try {
      call.get(timeout.toNanos(), TimeUnit.NANOSECONDS);
    } catch (InterruptedException e) {
      isInterrupted = true;
    } catch (ExecutionException | TimeoutException unanswered) {
      return;
    } finally {
      if (isInterrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  private static RuntimeException unwrapped(ExecutionException failed) {
    return failed.getCause() instanceof RaftKvException failure
        ? failure.withCallerStack()
        : new IllegalStateException("a call failed with an unexpected exception", failed);
  }
}
