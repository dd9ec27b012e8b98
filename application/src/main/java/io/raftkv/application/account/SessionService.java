package io.raftkv.application.account;

import io.raftkv.application.api.Caller;
import io.raftkv.application.api.Origin;
import io.raftkv.application.api.Refusal;
import io.raftkv.application.api.auth.AccountReply;
import io.raftkv.application.api.auth.Sessions;
import io.raftkv.application.port.Environment;
import io.raftkv.application.port.auth.AttemptLimiter;
import io.raftkv.application.port.auth.AuditEvent.Verdict;
import io.raftkv.application.port.auth.AuthObserver;
import io.raftkv.application.port.auth.AuthObserver.Method;
import io.raftkv.application.port.auth.AuthObserver.Outcome;
import io.raftkv.application.port.auth.Passwords;
import io.raftkv.application.port.auth.Tokens;
import io.raftkv.domain.access.AccessChange;
import io.raftkv.domain.access.Credential;
import io.raftkv.domain.access.Denial;
import io.raftkv.domain.access.RevokedToken;
import io.raftkv.domain.access.User;
import java.time.Duration;
import java.time.InstantSource;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Logs users in and out, and changes their passwords. */
public final class SessionService implements Sessions {
  private static final String LOGIN = "login";

  private static final String CHANGE_PASSWORD = "change_password";

  private final AuthStore authStore;
  private final Passwords passwords;
  private final Tokens tokens;
  private final AttemptLimiter limiter;
  private final PasswordAttempts attempts;
  private final AuthObserver observer;
  private final Duration tokenLife;
  private final InstantSource clock;
  private final Environment environment;

  /**
   * Creates the use cases over the auth state.
   *
   * @param tokenLife the lifetime of a token, at least a second
   */
  public SessionService(
      AuthStore authStore,
      Passwords passwords,
      Tokens tokens,
      AttemptLimiter limiter,
      AuthObserver observer,
      Duration tokenLife,
      Environment environment) {
    this.authStore = authStore;
    this.passwords = passwords;
    this.tokens = tokens;
    this.limiter = limiter;
    this.attempts = new PasswordAttempts(passwords, limiter, environment.scheduler());
    this.observer = observer;
    this.tokenLife = tokenLife;
    this.clock = environment.clock();
    this.environment = environment;
  }

  @Override
  public CompletableFuture<AccountReply<Session>> login(
      Origin origin, String name, String password, boolean isRenewable) {
    return authStore
        .whenAuthEnabledKnown()
        .thenCompose(
            enabled ->
                enabled
                    ? authStore
                        .whenTokensCanBeSigned(environment.secureRandom())
                        .thenCompose(r -> login(r, origin, name, password, isRenewable))
                    : CompletableFuture.completedFuture(new AccountReply.NotNeeded<>()));
  }

  private CompletableFuture<AccountReply<Session>> login(
      @Nullable Refusal refusal, Origin origin, String name, String password, boolean isRenewable) {
    Refusal why = refusal == null && !authStore.knowsTime() ? Refusal.RECOVERING : refusal;
    return why == null
        ? checkLogin(origin, name, password, isRenewable)
        : CompletableFuture.completedFuture(new AccountReply.Unavailable<>(why));
  }

  /**
   * Checks name and password. An unknown name takes as long as a wrong password, and gets the same
   * reply.
   */
  private CompletableFuture<AccountReply<Session>> checkLogin(
      Origin origin, String name, String password, boolean isRenewable) {
    User user = authStore.now().user(name);
    String hash = user == null ? "" : user.passwordHash();
    return HashingOverload.asThrottled(
        attempts.check(
            name,
            origin,
            password,
            hash,
            matches ->
                CompletableFuture.completedFuture(
                    loggedIn(origin, name, hash, matches, isRenewable)),
            wait -> throttled(name, origin, wait)));
  }

  private <T> AccountReply<T> throttled(String name, Origin origin, Duration wait) {
    observer.attempt(Method.PASSWORD, Outcome.THROTTLED);
    authStore
        .audit()
        .record(name, "password", origin, LOGIN, "", Verdict.DENIED, "too many attempts");
    return new AccountReply.Throttled<>(wait);
  }

  /**
   * Completes the login by the current auth state. It may have changed while the password was
   * checked.
   */
  private AccountReply<Session> loggedIn(
      Origin origin, String name, String checkedHash, boolean matches, boolean isRenewable) {
    User user = authStore.now().user(name);
    if (!matches
        || user == null
        || user.disabled()
        || !user.passwordHash().equals(checkedHash)
        || (user.loopbackOnly() && !origin.isLocal())) {
      observer.attempt(Method.PASSWORD, Outcome.FAILURE);
      authStore
          .audit()
          .record(
              name, "password", origin, LOGIN, "", Verdict.DENIED, why(matches, user, checkedHash));
      return new AccountReply.NotKnown<>();
    }
    limiter.succeeded(name, origin);
    observer.attempt(Method.PASSWORD, Outcome.SUCCESS);
    authStore.audit().record(name, "password", origin, LOGIN, "", Verdict.ALLOWED, "");
    return new AccountReply.Done<>(
        session(user, new Credential.Token(environment.newId(), user.epoch()), isRenewable));
  }

  /** Returns why the login failed, for the audit log only. */
  private static String why(boolean matches, @Nullable User user, String checkedHash) {
    if (!matches || user == null) {
      return "wrong name or password";
    }
    if (user.disabled()) {
      return "the user is disabled";
    }
    return user.passwordHash().equals(checkedHash)
        ? "the default password works only on the node's own machine"
        : "the password was changed during the login";
  }

  /** Issues a token that ends together with the other tokens of this id, or of this epoch. */
  private Session session(User user, Credential.Token session, boolean isRenewable) {
    long issued = clock.millis() / 1000 * 1000;
    long expires = issued + Math.max(1, tokenLife.toSeconds()) * 1000;
    String token =
        tokens.issue(
            new Tokens.Claims(
                session.id(),
                user.id(),
                user.name(),
                user.role(),
                session.epoch(),
                issued,
                expires,
                isRenewable));
    return new Session(token, expires, user);
  }

  /**
   * Issues a new token to a caller who sent a valid one. It keeps the id and the epoch, so that a
   * logout or a new password ends all tokens of the session. First this node must apply every
   * revocation that was acknowledged before the call, or the new token could outlive its record.
   */
  @Override
  public CompletableFuture<AccountReply<Session>> refresh(Caller.Known caller) {
    Credential.Token token = tokenOf(caller);
    if (token == null) {
      return CompletableFuture.completedFuture(notByToken());
    }
    return authStore.fresh(
        caller,
        _ -> {
          if (!authStore.knowsTime()) {
            return new AccountReply.Unavailable<>(Refusal.RECOVERING);
          }
          User user = authStore.now().user(caller.principal().userId());
          return user == null
              ? new AccountReply.Denied<>(Denial.NO_USER)
              : new AccountReply.Done<>(session(user, token, false));
        });
  }

  private static <T> AccountReply<T> notByToken() {
    return new AccountReply.Invalid<>(
        "token_required", "this request needs a token: log in, and send the token that you get");
  }

  private static Credential.@Nullable Token tokenOf(Caller.Known caller) {
    return caller.principal().actor().credential() instanceof Credential.Token token ? token : null;
  }

  private @Nullable User userOf(Caller.Known caller) {
    return authStore.now().user(caller.principal().userId());
  }

  /**
   * Revokes all tokens of the caller's session. The revocation is kept for the lifetime of a token
   * and one more day. Without that day, a node whose clock is ahead would forget the revocation too
   * early.
   */
  @Override
  public CompletableFuture<AccountReply<User>> logout(Caller.Known caller) {
    Credential.Token token = tokenOf(caller);
    User user = userOf(caller);
    if (token == null) {
      return CompletableFuture.completedFuture(notByToken());
    }
    if (user == null) {
      return CompletableFuture.completedFuture(new AccountReply.Denied<>(Denial.NO_USER));
    }
    long until = clock.millis() + tokenLife.toMillis() + RevokedToken.KEPT_BEYOND_MILLIS;
    return authStore.change(
        caller,
        "logout",
        user.name(),
        new AccessChange.Revoke(new RevokedToken(token.id(), user.id(), until)),
        _ -> user);
  }

  @Override
  public AccountReply<User> me(Caller.Known caller) {
    User user = userOf(caller);
    return user == null ? new AccountReply.Denied<>(Denial.NO_USER) : new AccountReply.Done<>(user);
  }

  /**
   * Changes the caller's password. Attempts to guess the old password are limited as at a login.
   */
  @Override
  public CompletableFuture<AccountReply<User>> changePassword(
      Caller.Known caller, String oldPassword, String newPassword) {
    User user = userOf(caller);
    if (user == null) {
      return CompletableFuture.completedFuture(new AccountReply.Denied<>(Denial.NO_USER));
    }
    return HashingOverload.asThrottled(
        attempts.check(
            user.name(),
            caller.origin(),
            oldPassword,
            user.passwordHash(),
            matches ->
                matches
                    ? changed(caller, user, newPassword)
                    : CompletableFuture.completedFuture(wrong(caller, user)),
            wait -> throttled(user.name(), caller.origin(), wait)));
  }

  private AccountReply<User> wrong(Caller.Known caller, User user) {
    authStore.audit().denied(caller, CHANGE_PASSWORD, user.name(), "wrong old password");
    return new AccountReply.Invalid<>("invalid_password", "the old password is not the right one");
  }

  private CompletableFuture<AccountReply<User>> changed(
      Caller.Known caller, User user, String newPassword) {
    limiter.succeeded(user.name(), caller.origin());
    AccountReply<User> weak = PasswordRules.weak(user.name(), newPassword);
    if (weak != null) {
      return CompletableFuture.completedFuture(weak);
    }
    return passwords
        .hash(newPassword)
        .thenCompose(
            hash ->
                authStore.change(
                    caller,
                    CHANGE_PASSWORD,
                    user.name(),
                    new AccessChange.SetPassword(user.id(), hash, user.epoch(), clock.millis()),
                    now -> now.user(user.id())));
  }
}
