package io.raftkv.client;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * A future that the client gives to the application. Its callbacks run on the application's
 * executor, but its result does not wait for that executor.
 *
 * <p>The client completes the {@link #own} future, which {@code get} and {@code join} wait for.
 * This future gets the same result afterwards. If a thread is waiting and there is no callback,
 * that thread copies the result, so a blocking call costs no task.
 */
class ClientFuture<T extends @Nullable Object> extends CompletableFuture<T> {
  private final CompletableFuture<T> own = new CompletableFuture<>();
  private final Executor callbacks;

  /** The threads that will look at the result. The creator is one until {@link #publish}. */
  private final AtomicInteger waiters = new AtomicInteger(1);

  ClientFuture(ClientThreads threads) {
    callbacks = threads.callbacks();
    var unused =
        own.whenComplete(
            (value, failure) -> {
              if (waiters.get() == 0) {
                callbacks.execute(this::copyResult);
              }
            });
  }

  /** Returns a new future that the application may see at once. */
  static <T extends @Nullable Object> ClientFuture<T> published(ClientThreads threads) {
    ClientFuture<T> future = new ClientFuture<>(threads);
    future.publish();
    return future;
  }

  /** Returns the future whose callbacks run on the client's threads. Those must not block. */
  final CompletableFuture<T> own() {
    return own;
  }

  /** Works as {@link #own()}, for any future of the client. */
  static <T extends @Nullable Object> CompletableFuture<T> own(CompletableFuture<T> future) {
    return future instanceof ClientFuture<T> ours ? ours.own : future;
  }

  /** Must be called once, before the application gets this future. */
  final void publish() {
    stopWaiting();
  }

  private void stopWaiting() {
    waiters.decrementAndGet();
    if (own.isDone() && !super.isDone()) {
      if (getNumberOfDependents() == 0) {
        copyResult();
      } else {
        callbacks.execute(this::copyResult);
      }
    }
  }

  private void copyResult() {
    var unused =
        own.handle(
            (value, failure) ->
                failure == null ? super.complete(value) : super.completeExceptionally(failure));
  }

  @Override
  public final T get() throws InterruptedException, ExecutionException {
    waiters.incrementAndGet();
    try {
      return own.get();
    } finally {
      stopWaiting();
    }
  }

  @Override
  public final T get(long timeout, TimeUnit unit)
      throws InterruptedException, ExecutionException, TimeoutException {
    waiters.incrementAndGet();
    try {
      return own.get(timeout, unit);
    } finally {
      stopWaiting();
    }
  }

  @Override
  public final T join() {
    waiters.incrementAndGet();
    try {
      return own.join();
    } finally {
      stopWaiting();
    }
  }

  @Override
  public final T getNow(T otherwise) {
    return isDone() ? join() : otherwise;
  }

  @Override
  public final boolean isDone() {
    boolean isDone = own.isDone();
    if (isDone && getNumberOfDependents() == 0) {
      copyResult(); // for the methods of later versions of Java, such as resultNow
    }
    return isDone;
  }

  @Override
  public final boolean isCancelled() {
    return own.isCancelled();
  }

  @Override
  public final boolean isCompletedExceptionally() {
    return own.isCompletedExceptionally();
  }

  @Override
  public final boolean complete(T value) {
    return ended(own.complete(value));
  }

  @Override
  public final boolean completeExceptionally(Throwable failure) {
    return ended(own.completeExceptionally(failure));
  }

  @Override
  public boolean cancel(boolean mayInterruptIfRunning) {
    return ended(own.cancel(mayInterruptIfRunning));
  }

  /** The application has ended the future, and expects its callbacks on the calling thread. */
  private boolean ended(boolean byThisCall) {
    copyResult();
    return byThisCall;
  }
}
