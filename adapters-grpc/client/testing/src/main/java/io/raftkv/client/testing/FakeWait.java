package io.raftkv.client.testing;

import io.grpc.stub.ServerCallStreamObserver;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A call to the fake server that waits until the store has a response for it. Not thread-safe. */
final class FakeWait<R> {
  private final ServerCallStreamObserver<R> client;
  private final long endsAt;
  private final Supplier<@Nullable R> poll;
  private final Supplier<R> onTimeout;

  /**
   * Creates a call.
   *
   * @param millis how long to wait at most, in real time
   * @param poll returns the response, or null if there is none yet
   * @param onTimeout returns the response after a timeout
   */
  FakeWait(
      ServerCallStreamObserver<R> client,
      long millis,
      Supplier<@Nullable R> poll,
      Supplier<R> onTimeout) {
    this.client = client;
    this.endsAt = System.nanoTime() + millis * 1_000_000;
    this.poll = poll;
    this.onTimeout = onTimeout;
  }

  /** Responds if that is possible now. Returns whether the call has ended. */
  boolean tryRespond() {
    if (client.isCancelled()) {
      return true;
    }
    try {
      R response = poll.get();
      if (response == null && System.nanoTime() - endsAt >= 0) {
        response = onTimeout.get();
      }
      if (response == null) {
        return false;
      }
      client.onNext(response);
      client.onCompleted();
    } catch (FakeRefusal failure) {
      client.onError(failure.exception());
    }
    return true;
  }
}
