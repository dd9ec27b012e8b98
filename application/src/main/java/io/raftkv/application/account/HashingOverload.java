package io.raftkv.application.account;

import io.raftkv.application.api.auth.AccountReply;
import io.raftkv.application.port.auth.Passwords;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/** Turns the overload of password hashing into a reply to the caller. */
final class HashingOverload {
  static final Duration RETRY = Duration.ofSeconds(1);

  private HashingOverload() {}

  /** Returns the reply, or {@code Throttled} if too many passwords wait to be hashed. */
  static <T> CompletableFuture<AccountReply<T>> asThrottled(
      CompletableFuture<AccountReply<T>> reply) {
    return reply.exceptionally(
        error -> {
          Throwable cause = error instanceof CompletionException ? error.getCause() : error;
          if (cause instanceof Passwords.BusyException) {
            return new AccountReply.Throttled<>(RETRY);
          }
          throw new CompletionException(cause);
        });
  }
}
