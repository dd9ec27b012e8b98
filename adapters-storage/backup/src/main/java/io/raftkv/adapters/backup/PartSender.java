package io.raftkv.adapters.backup;

import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.exception.AbortedException;
import software.amazon.awssdk.core.exception.SdkClientException;
import software.amazon.awssdk.core.sync.RequestBody;

/**
 * Sends the bytes of one request, and sends them again if they stall. The SDK can limit only the
 * time of a whole attempt. For one thread.
 */
final class PartSender {
  private static final int ATTEMPTS = 3;

  private final PartBuffer part;
  private final Duration stallTimeout;
  private final AtomicBoolean hasProgress = new AtomicBoolean();

  /** Creates a sender that ends an attempt after one to two timeouts without progress. */
  PartSender(PartBuffer part, Duration stallTimeout) {
    this.part = part;
    this.stallTimeout = stallTimeout;
  }

  /** Returns the result of the request, or throws an exception of the SDK. Blocks. */
  <T> T send(Function<RequestBody, T> request) {
    for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
      RequestBody body = body();
      FutureTask<T> task = new FutureTask<>(() -> request.apply(body));
      // A write to a socket has no timeout, and only a virtual thread can be interrupted in it.
      Thread.ofVirtual().name("raftkv-upload").start(task);
      try {
        do {
          T result = await(task);
          if (result != null) {
            return result;
          }
        } while (hasProgress.getAndSet(false));
      } finally {
        task.cancel(true);
      }
    }
    throw SdkClientException.create("the upload has stalled " + ATTEMPTS + " times");
  }

  private RequestBody body() {
    return RequestBody.fromContentProvider(
        () -> part.open(() -> hasProgress.set(true)), part.size(), "application/octet-stream");
  }

  /** Returns null after the timeout. */
  private <T> @Nullable T await(FutureTask<T> task) {
    try {
      return task.get(stallTimeout.toNanos(), TimeUnit.NANOSECONDS);
    } catch (TimeoutException e) {
      return null;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw AbortedException.create("the upload was interrupted", e);
    } catch (ExecutionException e) {
      if (e.getCause() instanceof Error error) {
        throw error;
      }
      throw e.getCause() instanceof RuntimeException cause ? cause : new IllegalStateException(e);
    }
  }
}
