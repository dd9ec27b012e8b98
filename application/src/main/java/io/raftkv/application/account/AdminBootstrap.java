package io.raftkv.application.account;

import io.raftkv.application.access.ApiKeySecrets;
import io.raftkv.application.api.WriteReply;
import io.raftkv.application.api.kv.ReadConsistency;
import io.raftkv.application.log.GroupCommit;
import io.raftkv.application.log.ReadGate;
import io.raftkv.application.port.Environment;
import io.raftkv.application.port.auth.Passwords;
import io.raftkv.domain.access.AccessChange;
import io.raftkv.domain.access.ApiKey;
import io.raftkv.domain.access.AuthState;
import io.raftkv.domain.access.Role;
import io.raftkv.domain.access.Scope;
import io.raftkv.domain.access.User;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.Outcome;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Creates the first user, {@code admin}, if there is no admin. The user gets the password and the
 * API key of the configuration. The default password is {@code admin}; it is accepted only from the
 * node's own machine, until it is changed.
 *
 * <p>The leader does this at once. A follower does it if the leader has not, since a leader may
 * still run without access control while the nodes are restarted one by one.
 *
 * <p>A user who has the name but is no admin is changed only by a reset. Each node with that
 * setting resets the password as it starts, and never later, whether it leads or not.
 */
public final class AdminBootstrap {
  /** The first user's name, and also the password if none is configured. */
  public static final String ADMIN = "admin";

  /** The time for which a follower leaves the first user to the leader. */
  private static final Duration FOLLOWER_DELAY = Duration.ofSeconds(2);

  private final Supplier<AuthState> authState;
  private final ReadGate readGate;
  private final GroupCommit groupCommit;
  private final Passwords passwords;
  private final Secrets secrets;
  private final BooleanSupplier leads;
  private final InstantSource clock;
  private final Environment environment;
  private CompletableFuture<?> underWay = CompletableFuture.completedFuture(null);
  private volatile boolean reset;
  private @Nullable Instant missingSince;

  /**
   * The configured secrets of the first user.
   *
   * @param password the password; null for the default password
   * @param apiKey the API key; null for none
   * @param reset whether the user gets the password even if users exist already
   */
  public record Secrets(@Nullable String password, @Nullable String apiKey, boolean reset) {
    /** Leaves out both secrets, which must not appear in logs. */
    @Override
    public String toString() {
      return "Secrets";
    }
  }

  /**
   * Creates the use case over an auth state, which may have users already.
   *
   * @param readGate the gate that reports when the auth state has caught up with the log
   * @param leads whether this node leads, or is alone
   */
  public AdminBootstrap(
      Supplier<AuthState> authState,
      ReadGate readGate,
      GroupCommit groupCommit,
      Passwords passwords,
      Secrets secrets,
      BooleanSupplier leads,
      Environment environment) {
    this.authState = authState;
    this.readGate = readGate;
    this.groupCommit = groupCommit;
    this.passwords = passwords;
    this.secrets = secrets;
    this.leads = leads;
    this.clock = environment.clock();
    this.environment = environment;
  }

  /**
   * Returns whether nothing is left to do. The auth state must have caught up with the log first:
   * until then it may lack users, or have old passwords.
   */
  public boolean isDone() {
    return readGate.hasCaughtUp() && isFulfilled();
  }

  private boolean isFulfilled() {
    return authState.get().hasAdmin() && (!secrets.reset() || reset);
  }

  /** Returns whether the configuration asks for a reset of the admin's password. */
  public boolean resetsPassword() {
    return secrets.reset();
  }

  /** Returns whether there is no admin, and another user has the first user's name. */
  public boolean isBlocked() {
    if (secrets.reset() || !readGate.hasCaughtUp()) {
      return false;
    }
    User user = authState.get().user(ADMIN);
    return user != null && (!user.isAdmin() || user.disabled()) && !authState.get().hasAdmin();
  }

  /** Returns whether the first user still has the default password. */
  public boolean hasDefaultPassword() {
    User admin = authState.get().user(ADMIN);
    return admin != null && admin.loopbackOnly();
  }

  /** Returns whether the configured API key has no effect, because users existed before it. */
  public boolean ignoresKey() {
    String text = secrets.apiKey();
    return text != null
        && authState.get().hasAdmin()
        && authState.get().key(ApiKeySecrets.digest(text)) == null;
  }

  /**
   * Creates the first user or resets the admin's password, if that is this node's task and is not
   * done. One thread calls this method repeatedly. Does not block.
   *
   * @return completes when the attempt has ended
   */
  public CompletableFuture<?> attempt() {
    if (underWay.isDone()
        && !isDone()
        && !isBlocked()
        && (leads.getAsBoolean() || secrets.reset() || isOverdue())) {
      underWay =
          readGate
              .whenReadable(ReadConsistency.LINEARIZABLE)
              .thenCompose(
                  reached ->
                      reached.refusal() != null || isFulfilled() || isBlocked()
                          ? CompletableFuture.completedFuture(null)
                          : make());
    }
    return underWay;
  }

  /** Returns whether the leader has had its time to create the first user, and has not done so. */
  private boolean isOverdue() {
    if (!readGate.hasCaughtUp() || authState.get().hasAdmin()) {
      return false;
    }
    Instant now = clock.instant();
    if (missingSince == null || now.isBefore(missingSince)) { // the clock may have been set back
      missingSince = now;
    }
    return !now.isBefore(missingSince.plus(FOLLOWER_DELAY));
  }

  /** Resets no password that another node has reset already, since that would end its tokens. */
  private CompletableFuture<?> make() {
    String password = secrets.password();
    User user = authState.get().user(ADMIN);
    if (password == null || user == null || user.role() != Role.ADMIN || user.disabled()) {
      return hashAndPropose();
    }
    return passwords
        .matches(password, user.passwordHash())
        .thenCompose(
            matches -> {
              reset = matches;
              return matches ? CompletableFuture.completedFuture(null) : hashAndPropose();
            });
  }

  private CompletableFuture<?> hashAndPropose() {
    String password = secrets.password();
    return passwords
        .hash(password == null ? ADMIN : password)
        .thenCompose(hash -> propose(hash, password == null));
  }

  /**
   * Proposes what the configuration asks for. Users may have appeared while the password was
   * hashed: the first user is then refused where the command is applied, and only {@link
   * Secrets#reset} changes a user who exists.
   */
  private CompletableFuture<?> propose(String hash, boolean byDefault) {
    long now = clock.millis();
    User admin =
        new User(
            environment.newId(), ADMIN, hash, Role.ADMIN, Scope.ALL, false, byDefault, 0, now, now);
    AccessChange change =
        secrets.reset() && (authState.get().hasAdmin() || authState.get().user(ADMIN) != null)
            ? new AccessChange.ResetAdmin(admin)
            : new AccessChange.CreateFirstAdmin(admin, key(admin, now));
    return groupCommit
        .submit(new Command.ChangeAccess(change))
        .thenAccept(
            reply -> {
              if (reply instanceof WriteReply.Applied(Outcome.AccessChanged _)) {
                reset = true;
              }
            });
  }

  private @Nullable ApiKey key(User admin, long now) {
    String text = secrets.apiKey();
    return text == null
        ? null
        : new ApiKey(
            environment.newId(),
            ApiKeySecrets.digest(text),
            admin.id(),
            "auth.admin_key",
            Role.ADMIN,
            Scope.ALL,
            now,
            ApiKey.NEVER,
            0);
  }
}
