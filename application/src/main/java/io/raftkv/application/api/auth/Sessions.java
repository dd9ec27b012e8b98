package io.raftkv.application.api.auth;

import io.raftkv.application.api.Caller;
import io.raftkv.application.api.Origin;
import io.raftkv.domain.access.User;
import java.util.concurrent.CompletableFuture;

/**
 * Logs users in and out, and lets callers manage their own password. A completed change is in
 * effect at this node. The other nodes follow once they have applied the change.
 *
 * <p>Thread-safe; no method blocks. Futures complete normally, on any thread.
 */
public interface Sessions {
  /**
   * A token and its user.
   *
   * @param expiresMillis the time of expiry, in milliseconds since the epoch
   */
  record Session(String token, long expiresMillis, User user) {
    /** Leaves out the token, which must not appear in logs. */
    @Override
    public String toString() {
      return "Session[" + user.id() + "]";
    }
  }

  /** Issues a token for a user's name and password. */
  default CompletableFuture<AccountReply<Session>> login(
      Origin origin, String name, String password) {
    return login(origin, name, password, false);
  }

  /** Issues a token that, if it is renewable, lasts as long as a client of etcd uses it. */
  CompletableFuture<AccountReply<Session>> login(
      Origin origin, String name, String password, boolean isRenewable);

  /**
   * Issues a new token to a caller who sent a valid token. A caller with another credential gets
   * {@code Invalid}.
   */
  CompletableFuture<AccountReply<Session>> refresh(Caller.Known caller);

  /** Revokes the token that the caller sent, and all others that stem from the same login. */
  CompletableFuture<AccountReply<User>> logout(Caller.Known caller);

  /** Returns the caller's own user. */
  AccountReply<User> me(Caller.Known caller);

  /** Changes the caller's own password, and ends the caller's tokens. */
  CompletableFuture<AccountReply<User>> changePassword(
      Caller.Known caller, String oldPassword, String newPassword);
}
