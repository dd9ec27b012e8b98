package io.raftkv.application.api.auth;

import io.raftkv.application.api.Refusal;
import io.raftkv.domain.access.AccessRefusal;
import io.raftkv.domain.access.Denial;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** The reply to a request about users, passwords, tokens or API keys. */
public sealed interface AccountReply<T> {
  /** The request succeeded, and a change is in effect at this node. */
  record Done<T>(T value) implements AccountReply<T> {}

  /**
   * The request is invalid, whoever sends it.
   *
   * @param code a stable code for programs
   * @param reason a text for people that says what to do
   */
  record Invalid<T>(String code, String reason) implements AccountReply<T> {}

  /** The auth state does not allow the change. */
  record Refused<T>(AccessRefusal why) implements AccountReply<T> {}

  /** The caller may not do this. */
  record Denied<T>(Denial why) implements AccountReply<T> {}

  /**
   * The login failed: the name or the password is wrong, the user is disabled, or the user may not
   * log in from this address.
   */
  record NotKnown<T>() implements AccountReply<T> {}

  /** Nobody needs credentials, so there is nothing to log in to. */
  record NotNeeded<T>() implements AccountReply<T> {}

  /** The caller made too many attempts, and may try again after this time. */
  record Throttled<T>(Duration retryAfter) implements AccountReply<T> {}

  /** The node cannot take the request now. */
  record Unavailable<T>(Refusal why) implements AccountReply<T> {}

  /** The change may have been made, or may still be made. */
  record Unknown<T>(String reason) implements AccountReply<T> {}

  /** Continues with the value of a success, or passes the failure on. */
  @SuppressWarnings("unchecked") // only Done has a value of the type
  default <U> CompletableFuture<AccountReply<U>> andThen(
      Function<T, CompletableFuture<AccountReply<U>>> next) {
    return this instanceof Done<T>(T value)
        ? next.apply(value)
        : CompletableFuture.completedFuture((AccountReply<U>) this);
  }
}
