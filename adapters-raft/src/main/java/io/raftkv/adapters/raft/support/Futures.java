package io.raftkv.adapters.raft.support;

import java.util.concurrent.CompletionException;

/** Finds the error with which a future has failed. */
public final class Futures {
  private Futures() {}

  /** Returns the error without the {@link CompletionException} in which later stages wrap it. */
  public static Throwable unwrap(Throwable error) {
    return error instanceof CompletionException && error.getCause() != null
        ? unwrap(error.getCause())
        : error;
  }
}
