package io.raftkv.client.cli.migrate.etcd;

import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Collects the responses to pipelined calls to etcd. Many leases are renewed in the time of one
 * call this way. Thread-safe.
 */
final class EtcdPendingCalls<T> implements StreamObserver<T> {
  private final int expected;
  private final List<T> responses = new ArrayList<>(); // guarded by this
  private final CompletableFuture<List<T>> all = new CompletableFuture<>();

  EtcdPendingCalls(int expected) {
    this.expected = expected;
  }

  @Override
  public void onNext(T response) {
    synchronized (this) {
      responses.add(response);
      if (responses.size() < expected) {
        return;
      }
    }
    all.complete(responses);
  }

  @Override
  public void onError(Throwable error) {
    all.completeExceptionally(error);
  }

  @Override
  public void onCompleted() {
    // One of the calls has ended. The others go on.
  }

  /**
   * Waits for all responses.
   *
   * @throws io.grpc.StatusRuntimeException if a call fails
   */
  List<T> await(Duration atMost) {
    try {
      return all.get(atMost.toMillis(), TimeUnit.MILLISECONDS);
    } catch (ExecutionException e) {
      throw Status.fromThrowable(e.getCause()).asRuntimeException();
    } catch (TimeoutException e) {
      throw Status.DEADLINE_EXCEEDED.asRuntimeException();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw Status.CANCELLED.asRuntimeException();
    }
  }
}
