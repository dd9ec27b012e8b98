package io.raftkv.application.api.auth;

import io.raftkv.application.api.Caller;
import io.raftkv.domain.access.ApiKey;
import io.raftkv.domain.access.Privileges;
import io.raftkv.domain.access.Role;
import io.raftkv.domain.access.Scope;
import io.raftkv.domain.access.User;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Manages users and API keys. Each method checks whether the caller may do what it asks for. The
 * state machine authorizes each change once more when it applies the change. A completed change is
 * in effect at this node. The other nodes follow once they have applied the change.
 *
 * <p>Callers who need no credentials may manage users, too, but they have no API keys.
 *
 * <p>Thread-safe; no method blocks. Futures complete normally, on any thread.
 */
public interface Accounts {
  /**
   * The properties of a new user.
   *
   * @param password null for a user who logs in by a certificate only
   */
  record NewUser(String name, @Nullable String password, Role role, Scope scope) {
    /** Leaves out the password, which must not appear in logs. */
    @Override
    public String toString() {
      return "NewUser[" + role + "]";
    }
  }

  /**
   * The properties of a new API key.
   *
   * @param timeToLive the time until the key expires; null if it never expires
   * @param text the text of a key that the caller already has; null to draw a new one
   */
  record NewKey(
      String name, Role role, Scope scope, @Nullable Duration timeToLive, @Nullable String text) {
    /** Creates the properties of a key with a new text. */
    public NewKey(String name, Role role, Scope scope, @Nullable Duration timeToLive) {
      this(name, role, scope, timeToLive, null);
    }

    /** Leaves out the text, which must not appear in logs. */
    @Override
    public String toString() {
      return "NewKey[" + role + "]";
    }
  }

  /** A new API key with its text, which is returned only this once. */
  record IssuedKey(String text, ApiKey key) {
    /** Leaves out the text, which must not appear in logs. */
    @Override
    public String toString() {
      return "IssuedKey[" + key.id() + "]";
    }
  }

  /** Returns all users. */
  CompletableFuture<AccountReply<List<User>>> users(Caller caller);

  CompletableFuture<AccountReply<User>> user(Caller caller, UUID id);

  /** Returns the user with this name. Users may see themselves. */
  CompletableFuture<AccountReply<User>> user(Caller caller, String name);

  CompletableFuture<AccountReply<User>> addUser(Caller caller, NewUser user);

  /** Deletes a user and its API keys, and returns the user's id. */
  CompletableFuture<AccountReply<UUID>> deleteUser(Caller caller, UUID id);

  /** Changes a user's role. A user who {@linkplain User#hasNoRole has none} needs a scope first. */
  CompletableFuture<AccountReply<User>> setRole(Caller.Known caller, UUID id, Role role);

  /** Takes a user's role and scope, so that only its named roles remain. */
  CompletableFuture<AccountReply<User>> removeRole(Caller.Known caller, UUID id);

  /** Changes which keys a user may reach. A user without a role may then read them. */
  CompletableFuture<AccountReply<User>> setScope(Caller.Known caller, UUID id, Scope scope);

  /**
   * Replaces all of a user's privileges at once, or changes nothing.
   *
   * @param expected the {@link User#privileges} that the caller has read; the reply is {@code
   *     USER_CHANGED} if the user has others by now
   */
  CompletableFuture<AccountReply<User>> updateUser(
      Caller.Known caller, UUID id, Privileges expected, Privileges wanted);

  /** Disables or enables a user. */
  CompletableFuture<AccountReply<User>> setDisabled(Caller.Known caller, UUID id, boolean disabled);

  /**
   * Changes a user's password without asking for the old one, and ends the user's tokens.
   *
   * @param newPassword null to end logins by password
   */
  CompletableFuture<AccountReply<User>> setPassword(
      Caller caller, UUID id, @Nullable String newPassword);

  /** Works as {@link #setPassword}, for a caller who has only the password's bcrypt hash. */
  default CompletableFuture<AccountReply<User>> setPasswordHash(
      Caller caller, UUID id, String hash) {
    return CompletableFuture.completedFuture(
        new AccountReply.Invalid<>("invalid_password", "send the password, and not its hash"));
  }

  /** Returns the same accounts without the rules for passwords. Clients of etcd know no rules. */
  Accounts withAnyPassword();

  /** Returns the caller's API keys. An admin gets the keys of all users. */
  CompletableFuture<AccountReply<List<ApiKey>>> keys(Caller.Known caller);

  CompletableFuture<AccountReply<ApiKey>> key(Caller.Known caller, UUID id);

  /** Creates an API key for the caller. */
  CompletableFuture<AccountReply<IssuedKey>> addKey(Caller.Known caller, NewKey key);

  /** Returns whether the key is valid now: it has not expired, and its owner is not disabled. */
  boolean isGood(ApiKey key);

  /** Revokes an API key, and returns its id. */
  CompletableFuture<AccountReply<UUID>> deleteKey(Caller.Known caller, UUID id);
}
