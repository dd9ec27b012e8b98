package io.raftkv.client;

import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;

/** Assertions about failed futures. */
final class FutureFailures {
  private FutureFailures() {}

  /** Waits until the future fails, and returns the client's exception. */
  static RaftKvException of(CompletableFuture<?> future) {
    return assertInstanceOf(
        RaftKvException.class, assertThrows(ExecutionException.class, future::get).getCause());
  }
}
