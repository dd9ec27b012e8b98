package io.raftkv.application.account;

import io.raftkv.application.access.Auditor;
import io.raftkv.application.access.CallerRevalidator;
import io.raftkv.application.api.Caller;
import io.raftkv.application.api.Refusal;
import io.raftkv.application.api.WriteReply;
import io.raftkv.application.api.auth.AccountReply;
import io.raftkv.application.api.auth.Roles;
import io.raftkv.application.api.kv.ReadConsistency;
import io.raftkv.application.log.GroupCommit;
import io.raftkv.application.log.ReadGate;
import io.raftkv.application.port.auth.AuditLog;
import io.raftkv.application.port.log.ReadBarrier;
import io.raftkv.domain.access.AccessChange;
import io.raftkv.domain.access.AccessPolicy;
import io.raftkv.domain.access.AccessRefusal;
import io.raftkv.domain.access.Action;
import io.raftkv.domain.access.AuthState;
import io.raftkv.domain.access.Decision;
import io.raftkv.domain.access.Denial;
import io.raftkv.domain.access.Principal;
import io.raftkv.domain.access.User;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.Outcome;
import java.time.InstantSource;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The replicated auth state: users, roles and API keys. Reads see everything that was acknowledged,
 * and changes go through the log. Thread-safe.
 */
public final class AuthStore {
  private final boolean always;
  private final Supplier<AuthState> applied;
  private final CallerRevalidator callers;
  private final GroupCommit groupCommit;
  private final ReadGate readGate;
  private final Supplier<CompletableFuture<Boolean>> propagate;
  private final Auditor audit;
  private final BooleanSupplier knowsTime;

  /**
   * Creates the store over the state that this node has applied.
   *
   * @param always whether callers need credentials even if the auth state does not require them
   * @param propagate propagates this node's auth state to the groups of all shards, and returns
   *     whether they have it
   * @param clock the clock by which credentials expire
   * @param knowsTime whether that clock has the store's time yet
   */
  public AuthStore(
      boolean always,
      Supplier<AuthState> applied,
      GroupCommit groupCommit,
      ReadGate readGate,
      Supplier<CompletableFuture<Boolean>> propagate,
      AuditLog audit,
      InstantSource clock,
      BooleanSupplier knowsTime) {
    this.knowsTime = knowsTime;
    this.always = always;
    this.applied = applied;
    this.callers = new CallerRevalidator(applied, clock);
    this.groupCommit = groupCommit;
    this.readGate = readGate;
    this.propagate = propagate;
    this.audit = new Auditor(audit);
  }

  /** Returns the auth state as this node has applied it. */
  AuthState now() {
    return applied.get();
  }

  /**
   * Completes with whether callers need credentials. Another node may have acknowledged that
   * authentication is enabled before this node knows it, so a "no" waits until this node has caught
   * up.
   */
  CompletableFuture<Boolean> whenAuthEnabledKnown() {
    return always || now().isAuthEnabled()
        ? CompletableFuture.completedFuture(true)
        : readGate.whenReadable(ReadConsistency.LINEARIZABLE).thenApply(_ -> now().isAuthEnabled());
  }

  /** Returns the state of access control, by everything that was acknowledged before the call. */
  CompletableFuture<Roles.Status> status() {
    return readGate
        .whenReadable(ReadConsistency.LINEARIZABLE)
        .thenApply(_ -> new Roles.Status(always || now().isAuthEnabled(), now().revision()));
  }

  /**
   * Returns whether the configuration enables authentication, so that no request can disable it.
   */
  boolean alwaysRequiresCredentials() {
    return always;
  }

  /**
   * Completes with null once callers can be authenticated against this auth state, or with the
   * reason why they cannot.
   */
  CompletableFuture<@Nullable Refusal> whenCaughtUp() {
    return readGate
        .whenCaughtUp()
        .thenApply(
            reached ->
                reached.refusal() == null && !now().hasAdmin()
                    ? Refusal.RECOVERING
                    : reached.refusal());
  }

  /** Works as {@link #whenCaughtUp}, and gives a converted state its secret for tokens. */
  CompletableFuture<@Nullable Refusal> whenTokensCanBeSigned(RandomGenerator random) {
    return whenCaughtUp()
        .thenCompose(
            refusal ->
                refusal == null && now().lacksTokenSecret()
                    ? whenSecretIsAdded(random)
                    : CompletableFuture.<@Nullable Refusal>completedFuture(refusal));
  }

  private CompletableFuture<@Nullable Refusal> whenSecretIsAdded(RandomGenerator random) {
    return readGate
        .whenCurrent(() -> addTokenSecret(random), ReadBarrier.Reached::new)
        .<@Nullable Refusal>thenApply(_ -> now().lacksTokenSecret() ? Refusal.NO_LEADER : null);
  }

  /** Proposes a secret, and waits until this node has applied it or that of another node. */
  private CompletableFuture<ReadBarrier.Reached> addTokenSecret(RandomGenerator random) {
    return now().lacksTokenSecret()
        ? groupCommit
            .submit(new Command.ChangeAccess(RoleService.enablingWithNewSecret(random)))
            .thenCompose(_ -> readGate.whenReadable(ReadConsistency.LINEARIZABLE))
        : readGate.whenCaughtUp();
  }

  /** Returns whether a credential can get its expiry. A node that starts may have a wrong clock. */
  boolean knowsTime() {
    return knowsTime.getAsBoolean();
  }

  Auditor audit() {
    return audit;
  }

  /** Returns the user's name, or its id if there is no such user. */
  String nameOf(UUID id) {
    User user = now().user(id);
    return user == null ? id.toString() : user.name();
  }

  /** Returns why the caller's role is not sufficient, or null if it is. */
  @Nullable Denial denial(Caller caller, Action action) {
    return AccessPolicy.decide(caller.rights(), action) instanceof Decision.Denied(Denial why)
        ? why
        : null;
  }

  /**
   * Reads the auth state once this node has applied everything that was acknowledged before the
   * call. The read is denied if the caller's credential was withdrawn by then.
   *
   * @param read gets the caller as the auth state knows it by then
   */
  <T> CompletableFuture<AccountReply<T>> fresh(
      Caller caller, Function<Caller, AccountReply<T>> read) {
    return readGate
        .whenReadable(ReadConsistency.LINEARIZABLE)
        .thenApply(
            reached ->
                reached.refusal() == null
                    ? revalidated(caller, read)
                    : new AccountReply.Unavailable<>(reached.refusal()));
  }

  private <T> AccountReply<T> revalidated(Caller caller, Function<Caller, AccountReply<T>> read) {
    return switch (callers.refreshed(caller)) {
      case CallerRevalidator.Refreshed.Valid(Caller now) -> read.apply(now);
      case CallerRevalidator.Refreshed.Rejected(Denial why) -> new AccountReply.Denied<>(why);
    };
  }

  /** Reads data that only admins may see. */
  <T> CompletableFuture<AccountReply<T>> managed(Caller caller, Supplier<AccountReply<T>> read) {
    return fresh(
        caller,
        now -> {
          Denial why = denial(now, Action.MANAGE_ACCESS);
          return why == null ? read.get() : new AccountReply.Denied<>(why);
        });
  }

  /**
   * Makes the change in the caller's name. The reply {@code Done} means that this node has applied
   * the change.
   *
   * @param result returns the value of the reply from the changed auth state; null if the object of
   *     the change is not there. If the object is deleted before the reply, the value is the last
   *     one that this node has seen
   */
  <T> CompletableFuture<AccountReply<T>> change(
      Caller caller,
      String action,
      String object,
      AccessChange change,
      Function<AuthState, @Nullable T> result) {
    if (caller instanceof Caller.Known known
        && decide(known.principal(), change) instanceof Decision.Denied(Denial why)) {
      audit.denied(caller, action, object, why);
      return CompletableFuture.completedFuture(new AccountReply.Denied<>(why));
    }
    Command command = new Command.ChangeAccess(change);
    T before = result.apply(now());
    return groupCommit
        .submit(
            caller instanceof Caller.Known known
                ? new Command.Authenticated(known.authContext(), command)
                : command,
            caller.origin().trace())
        .thenCompose(
            reply -> changed(caller, action, object, reply, onlyAdds(change), result, before));
  }

  private Decision decide(Principal caller, AccessChange change) {
    Decision byPolicy = AccessPolicy.decide(caller, change, now());
    return byPolicy instanceof Decision.Allowed && change instanceof AccessChange.DeleteKey(UUID id)
        ? AccessPolicy.decideSibling(caller, id, now())
        : byPolicy;
  }

  /** Returns whether the change takes no right away, so that a shard may learn of it later. */
  private static boolean onlyAdds(AccessChange change) {
    return change instanceof AccessChange.AddUser
        || change instanceof AccessChange.AddKey
        || change instanceof AccessChange.AddRole;
  }

  private <T> CompletableFuture<AccountReply<T>> changed(
      Caller caller,
      String action,
      String object,
      WriteReply reply,
      boolean onlyAdds,
      Function<AuthState, @Nullable T> result,
      @Nullable T before) {
    return switch (reply) {
      case WriteReply.Applied(Outcome.AccessChanged _) -> {
        audit.allowed(caller, action, object);
        T seen = result.apply(now());
        yield replyOnceApplied(onlyAdds, result, seen == null ? before : seen);
      }
      case WriteReply.Applied(Outcome.AccessRefused(AccessRefusal why)) -> {
        audit.failed(caller, action, object, why);
        yield CompletableFuture.completedFuture(new AccountReply.Refused<>(why));
      }
      case WriteReply.Denied(Denial why) -> {
        audit.denied(caller, action, object, why);
        yield CompletableFuture.completedFuture(new AccountReply.Denied<>(why));
      }
      case WriteReply.Applied(Outcome other) ->
          throw new IllegalStateException("the log answered " + other.getClass().getSimpleName());
      case WriteReply.Refused(Refusal why) ->
          CompletableFuture.completedFuture(new AccountReply.Unavailable<>(why));
      case WriteReply.Unknown(String reason) ->
          CompletableFuture.completedFuture(new AccountReply.Unknown<>(reason));
    };
  }

  /**
   * Replies once this node and the groups of all shards have applied the change, as the leader has
   * already. Callers expect their next request to see it, and a revoked right to have ended. A
   * shard that lacks an addition holds the requests of the new credential back by itself.
   */
  private <T> CompletableFuture<AccountReply<T>> replyOnceApplied(
      boolean onlyAdds, Function<AuthState, @Nullable T> result, @Nullable T lastSeen) {
    return readGate
        .whenCurrent(() -> propagate.get().thenApply(all -> all || onlyAdds), _ -> false)
        .thenApply(
            everywhere -> {
              if (!everywhere) {
                return new AccountReply.Unknown<>(
                    "it was done, but this node or a shard has not applied it yet");
              }
              T current = result.apply(now());
              T value = current == null ? lastSeen : current;
              // The change was made, so the reply must not be a refusal.
              return value == null
                  ? new AccountReply.Unknown<>("it was done, but its object has been deleted since")
                  : new AccountReply.Done<>(value);
            });
  }
}
