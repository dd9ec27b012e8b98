package io.raftkv.application.access;

import io.raftkv.application.admission.CallerShards;
import io.raftkv.application.api.Caller;
import io.raftkv.application.api.Origin;
import io.raftkv.application.api.Refusal;
import io.raftkv.application.api.auth.AccessControl;
import io.raftkv.application.api.auth.AuthReply;
import io.raftkv.application.api.auth.Credentials;
import io.raftkv.application.api.kv.KeyValueStore;
import io.raftkv.application.api.kv.ReadConsistency;
import io.raftkv.application.api.lock.Locks;
import io.raftkv.application.api.watch.Watches;
import io.raftkv.application.lock.KeyLocks;
import io.raftkv.application.log.ReadGate;
import io.raftkv.application.namespace.Namespace;
import io.raftkv.application.namespace.TenancyStore;
import io.raftkv.application.namespace.TenancyWatches;
import io.raftkv.application.port.Environment;
import io.raftkv.application.port.auth.AuditEvent.Verdict;
import io.raftkv.application.port.auth.AuditLog;
import io.raftkv.application.port.auth.AuthObserver;
import io.raftkv.application.port.auth.AuthObserver.Method;
import io.raftkv.application.port.auth.AuthObserver.Outcome;
import io.raftkv.application.port.auth.Tokens;
import io.raftkv.application.port.log.ReadBarrier;
import io.raftkv.application.problem.DenialMessages;
import io.raftkv.application.watch.PermittedWatches;
import io.raftkv.domain.access.AccessPolicy;
import io.raftkv.domain.access.Action;
import io.raftkv.domain.access.ApiKey;
import io.raftkv.domain.access.AuthState;
import io.raftkv.domain.access.Authors;
import io.raftkv.domain.access.Credential;
import io.raftkv.domain.access.Decision;
import io.raftkv.domain.access.Denial;
import io.raftkv.domain.access.Principal;
import io.raftkv.domain.access.Role;
import io.raftkv.domain.access.Tenancy;
import io.raftkv.domain.access.User;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.key.KeyRanges;
import io.raftkv.domain.shard.ShardMap;
import java.time.InstantSource;
import java.util.EnumSet;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Access control with users: authenticates and authorizes callers by the auth state that this node
 * has applied. Callers need credentials if the configuration or the auth state says so. The auth
 * state can change that at any time, for all nodes.
 */
public final class UserAuth implements AccessControl {
  private static final String AUTHENTICATE = "authenticate";
  private static final String NO_CREDENTIAL = DenialMessages.of(Denial.NO_CREDENTIAL);

  /** The actions of a standby. Of the cluster's management, the API admits only the demotion. */
  private static final Set<Action> OF_OTHER_SITE =
      EnumSet.of(Action.COPY_STATE, Action.READ_CHANGES, Action.READ_STATUS, Action.MANAGE_CLUSTER);

  private final Supplier<AuthState> authState;
  private final CallerRevalidator callers;
  private final BooleanSupplier always;
  private final Authenticator authenticator;
  private final ApiKeyUsage keyUsage;
  private final StoreProvider stores;
  private final TenantQuotas tenants;
  private final ReadGate readGate;
  private final UnappliedAuth unapplied;
  private final PermittedWatches hub;
  private final Auditor audit;
  private final AuthObserver observer;
  private final InstantSource clock;
  private final Environment environment;

  /**
   * Creates access control.
   *
   * @param always whether callers need credentials even if the auth state does not require them
   * @param authState returns the current auth state, which is a new one after a snapshot was
   *     installed
   * @param readGate the gate through which this node learns what others have acknowledged; no
   *     credential is checked before the auth state has caught up with the log
   */
  public UserAuth(
      BooleanSupplier always,
      Supplier<AuthState> authState,
      Tokens tokens,
      ApiKeyUsage keyUsage,
      StoreProvider stores,
      TenantQuotas tenants,
      ReadGate readGate,
      PermittedWatches hub,
      AuditLog audit,
      AuthObserver observer,
      Environment environment) {
    this.always = always;
    this.authState = authState;
    this.callers = new CallerRevalidator(authState, always, environment.clock());
    this.authenticator = new Authenticator(authState, tokens, environment.clock());
    this.keyUsage = keyUsage;
    this.stores = stores;
    this.tenants = tenants;
    this.readGate = readGate;
    this.unapplied = new UnappliedAuth(readGate, () -> authState.get().hasAdmin());
    this.hub = hub;
    this.audit = new Auditor(audit);
    this.observer = observer;
    this.clock = environment.clock();
    this.environment = environment;
  }

  RandomGenerator random() {
    return environment.random();
  }

  TenantQuotas tenants() {
    return tenants;
  }

  Auditor audit() {
    return audit;
  }

  @Override
  public boolean isEnabled() {
    return always.getAsBoolean() || authState.get().isAuthEnabled();
  }

  @Override
  public boolean hasAccounts() {
    return isEnabled();
  }

  @Override
  public AuthReply authenticate(Credentials credentials, Origin origin) {
    return isEnabled()
        ? authenticate(credentials, origin, false)
        : open(origin, mayCount(credentials), () -> authenticate(credentials, origin, false));
  }

  @Override
  public AuthReply authenticateFresh(Credentials credentials, Origin origin) {
    return isEnabled()
        ? authenticate(credentials, origin, true)
        : open(origin, true, () -> authenticate(credentials, origin, false));
  }

  @Override
  public AuthReply authenticateEvenIfStale(Credentials credentials, Origin origin) {
    return new AuthReply.Later(
        toFuture(authenticateFresh(credentials, origin))
            .thenCompose(
                fresh ->
                    fresh instanceof AuthReply.Unavailable
                        ? byOwnLog(credentials, origin, fresh)
                        : toFuture(fresh)));
  }

  /**
   * Authenticates by the committed entries of this node's log. After a restart, the node may have
   * forgotten that later entries are committed, too. So none of those may change the auth state.
   */
  private CompletableFuture<AuthReply> byOwnLog(
      Credentials credentials, Origin origin, AuthReply unavailable) {
    return readGate
        .whenCommittedApplied()
        .thenApply(
            reached ->
                unlessRefused(
                    reached, () -> isEnabled() ? replyIfAdmin(credentials, origin) : open(origin)))
        .thenCompose(
            own ->
                own instanceof AuthReply.Admitted
                    ? unapplied
                        .isUnchanged()
                        .thenApply(isUnchanged -> isUnchanged ? own : unavailable)
                    : toFuture(own));
  }

  /**
   * Returns whether these credentials could be the reason why the caller is let in, although this
   * node requires none. Their sender may know from another node that credentials are required.
   */
  private boolean mayCount(Credentials credentials) {
    return switch (credentials) {
      case Credentials.None _, Credentials.Unreadable _ -> false;
      case Credentials.ApiKey _, Credentials.Bearer _ -> true;
      // Many clients have a certificate for TLS alone.
      case Credentials.Certificate _ -> authState.get().hasAdmin();
    };
  }

  /**
   * Admits a caller who needs no credentials.
   *
   * @param fresh whether this node must first learn whether another one has acknowledged that
   *     credentials are required. A node without a leader goes by its own log
   * @param otherwise returns the reply if credentials are required
   */
  private AuthReply open(Origin origin, boolean fresh, Supplier<AuthReply> otherwise) {
    return fresh
        ? openAfter(readGate.whenReadable(ReadConsistency.LINEARIZABLE), origin, otherwise)
        : open(origin);
  }

  private AuthReply openAfter(
      CompletableFuture<?> barrier, Origin origin, Supplier<AuthReply> otherwise) {
    CompletableFuture<AuthReply> reply =
        barrier
            .thenCompose(_ -> unapplied.mayBeEnabled())
            .thenCompose(
                mayBe ->
                    mayBe
                        ? toFuture(new AuthReply.Unavailable(Refusal.NO_LEADER))
                        : toFuture(isEnabled() ? otherwise.get() : open(origin)));
    return reply.isDone() && !reply.isCompletedExceptionally()
        ? reply.join()
        : new AuthReply.Later(reply);
  }

  private static CompletableFuture<AuthReply> toFuture(AuthReply reply) {
    return reply instanceof AuthReply.Later(var later)
        ? later
        : CompletableFuture.completedFuture(reply);
  }

  private AuthReply open(Origin origin) {
    long revision = authState.get().revision(); // read first: a concurrent change is checked again
    return isEnabled()
        ? rejected(Method.NONE, origin, NO_CREDENTIAL)
        : new AuthReply.Admitted(new Caller.Unchecked(origin, revision));
  }

  /**
   * Authenticates the credentials against this node's auth state. If {@code fresh} is set, or
   * another node may know more, the reply waits for everything that was acknowledged. Credentials
   * that are certainly invalid are refused at once if the configuration requires credentials.
   *
   * <p>After a start every reply waits until the auth state has caught up. Before that, the auth
   * state may contain withdrawn credentials and lack new ones.
   */
  private AuthReply authenticate(Credentials credentials, Origin origin, boolean fresh) {
    if (!readGate.hasCaughtUp()) {
      return replyAfter(readGate.whenCaughtUp(), () -> replyIfAdmin(credentials, origin));
    }
    if (!authState.get().hasAdmin()) {
      return new AuthReply.Unavailable(Refusal.RECOVERING);
    }
    Authenticator.Result result = authenticator.authenticate(credentials);
    boolean waits =
        switch (result) {
          case Authenticator.Result.Known _ -> fresh;
          case Authenticator.Result.Uncertain _ -> true;
          case Authenticator.Result.Refused _ ->
              !always.getAsBoolean(); // authentication may have been disabled
        };
    return waits
        ? replyAfter(
            readGate.whenReadable(ReadConsistency.LINEARIZABLE),
            () -> isEnabled() ? replyIfAdmin(credentials, origin) : open(origin))
        : reply(result, credentials, origin);
  }

  private AuthReply replyIfAdmin(Credentials credentials, Origin origin) {
    return authState.get().hasAdmin()
        ? reply(authenticator.authenticate(credentials), credentials, origin)
        : new AuthReply.Unavailable(Refusal.RECOVERING);
  }

  /** Replies after the barrier, or at once if the barrier has been reached. */
  private static AuthReply replyAfter(
      CompletableFuture<ReadBarrier.Reached> barrier, Supplier<AuthReply> reply) {
    return barrier.isDone() && !barrier.isCompletedExceptionally()
        ? unlessRefused(barrier.join(), reply)
        : new AuthReply.Later(barrier.thenApply(reached -> unlessRefused(reached, reply)));
  }

  private static AuthReply unlessRefused(ReadBarrier.Reached reached, Supplier<AuthReply> reply) {
    Refusal refusal = reached.refusal();
    return refusal == null ? reply.get() : new AuthReply.Unavailable(refusal);
  }

  @Override
  public AuthReply confirm(Caller caller, Action action) {
    boolean fresh = action.needsQuorum();
    return switch (caller) {
      case Caller.Peer _, Caller.OtherSite _ -> new AuthReply.Admitted(caller);
      case Caller.Unchecked(Origin origin, long _) when action.disclosesLocalState() ->
          openAfter(CompletableFuture.completedFuture(true), origin, () -> open(origin));
      case Caller.Unchecked(Origin origin, long _) ->
          open(origin, fresh, () -> rejected(Method.NONE, origin, NO_CREDENTIAL));
      case Caller.Known known ->
          fresh
              ? replyAfter(
                  readGate.whenReadable(ReadConsistency.LINEARIZABLE), () -> confirmed(known))
              : confirmed(known);
    };
  }

  private AuthReply confirmed(Caller.Known caller) {
    if (callers.hasExpired(caller)) {
      return rejected(caller, "the credential has expired");
    }
    if (callers.isCurrent(caller)) {
      return new AuthReply.Admitted(caller);
    }
    return switch (callers.refreshed(caller)) {
      case CallerRevalidator.Refreshed.Valid(Caller now) -> new AuthReply.Admitted(now);
      case CallerRevalidator.Refreshed.Rejected(Denial why) ->
          rejected(caller, DenialMessages.of(why));
    };
  }

  private AuthReply rejected(Caller.Known caller, String reason) {
    Method method =
        switch (caller.principal().actor().credential()) {
          case Credential.Key _ -> Method.API_KEY;
          case Credential.Token _ -> Method.TOKEN;
          case Credential.Certificate _ -> Method.CERTIFICATE;
        };
    return rejected(method, caller.origin(), reason);
  }

  private AuthReply reply(Authenticator.Result result, Credentials credentials, Origin origin) {
    return switch (result) {
      case Authenticator.Result.Known(Principal principal, long _, long _)
          when principal.loopbackOnly() && !origin.isLocal() ->
          rejected(
              credentials, origin, "the default password works only on the node's own machine");
      case Authenticator.Result.Known(Principal principal, long revision, long expiresMillis) -> {
        observer.attempt(method(credentials), Outcome.SUCCESS);
        noteUse(principal);
        yield new AuthReply.Admitted(new Caller.Known(principal, revision, expiresMillis, origin));
      }
      case Authenticator.Result.Uncertain(String reason) -> rejected(credentials, origin, reason);
      case Authenticator.Result.Refused(String reason) -> rejected(credentials, origin, reason);
    };
  }

  /** Notes the use of an API key that was accepted. Refused keys do not count as used. */
  private void noteUse(Principal principal) {
    if (principal.actor().credential() instanceof Credential.Key(UUID id)) {
      ApiKey key = authState.get().key(id);
      if (key != null) {
        keyUsage.note(key, clock.millis());
      }
    }
  }

  private AuthReply rejected(Credentials credentials, Origin origin, String reason) {
    return rejected(method(credentials), origin, reason);
  }

  private AuthReply rejected(Method method, Origin origin, String reason) {
    observer.attempt(method, Outcome.FAILURE);
    audit.record("", Auditor.word(method), origin, AUTHENTICATE, "", Verdict.DENIED, reason);
    return new AuthReply.Rejected(reason);
  }

  private static Method method(Credentials credentials) {
    return switch (credentials) {
      case Credentials.None _, Credentials.Unreadable _ -> Method.NONE;
      case Credentials.ApiKey _ -> Method.API_KEY;
      case Credentials.Bearer _ -> Method.TOKEN;
      case Credentials.Certificate _ -> Method.CERTIFICATE;
    };
  }

  @Override
  public Decision permit(Caller caller, Action action, String object) {
    Decision decision =
        switch (caller) {
          case Caller.Known known -> decide(known, action);
          case Caller.Peer _ ->
              action == Action.MANAGE_CLUSTER || !isEnabled()
                  ? Decision.ALLOWED
                  : new Decision.Denied(Denial.ROLE);
          case Caller.OtherSite _ ->
              OF_OTHER_SITE.contains(action) ? Decision.ALLOWED : new Decision.Denied(Denial.ROLE);
          case Caller.Unchecked _ ->
              isEnabled() ? new Decision.Denied(Denial.NO_USER) : Decision.ALLOWED;
        };
    String word = Auditor.word(action);
    if (decision instanceof Decision.Denied(Denial why)) {
      audit.denied(caller, word, object, why);
    } else if (action.isAudited()) {
      audit.allowed(caller, word, object);
    }
    return decision;
  }

  @Override
  public KeyValueStore store(Caller caller) {
    return Namespace.of(caller.root()).over(authorizing(caller));
  }

  @Override
  public @Nullable KeyValueStore hiddenChanges(Caller caller) {
    KeyRanges readable = caller.rights().readable();
    return readable.isAll() ? null : new HiddenChanges(stores.forCaller(caller), readable);
  }

  @Override
  public ShardMap shards() {
    return stores.shards();
  }

  @Override
  public boolean hasRoots() {
    return authState.get().hasRoots();
  }

  @Override
  public long bytesOutside(KeyRange roots) {
    return tenants.bytesOutside(roots);
  }

  /**
   * Decides as the policy does, but lets a user compact a shard that is its own. A tenant may not
   * read metrics, which are about all shards.
   */
  Decision decide(Caller caller, Action action) {
    if (action == Action.READ_METRICS && new CallerShards(caller, shards()).isTenant()) {
      return new Decision.Denied(Denial.SCOPE);
    }
    if (action.isDiagnosis() && caller.root() != null && caller.rights().role() == Role.ADMIN) {
      return new Decision.Denied(Denial.SCOPE); // the named role root makes a tenant an admin
    }
    return action == Action.COMPACT && new CallerShards(caller, shards()).mayCompact()
        ? Decision.ALLOWED
        : AccessPolicy.decide(caller.rights(), action);
  }

  /** Returns a user's name; null if the user is deleted, or outside the caller's root. */
  @Nullable String visibleName(Caller caller, @Nullable User user) {
    Key own = caller.root();
    Key root = user == null ? null : user.scope().root();
    boolean isVisible = own == null || (root != null && root.startsWith(own.toByteArray()));
    return user != null && isVisible ? user.name() : null;
  }

  Authors authors() {
    return new Authors(authState.get());
  }

  /** Returns the authorizing store, whose keys still include the caller's root prefix. */
  KeyValueStore authorizing(Caller caller) {
    KeyValueStore store = stores.forCaller(caller);
    Tenancy tenancy = caller.tenancy();
    return new AuthorizingStore(
        tenancy == null ? store : new TenancyStore(store, tenancy, stores::shards), caller, this);
  }

  @Override
  public Watches watches(Caller caller) {
    Key root = caller.root();
    PermittedWatches counted = root == null ? hub : new CountedWatches(hub, tenants, root);
    Watches permitted = counted.under(() -> new CallerWatchPermit(caller, this));
    Tenancy tenancy = caller.tenancy();
    return Namespace.of(root)
        .over(tenancy == null ? permitted : new TenancyWatches(permitted, tenancy));
  }

  @Override
  public Locks locks(Caller caller) {
    return locks(caller, UnaryOperator.identity());
  }

  @Override
  public Locks locks(Caller caller, UnaryOperator<KeyValueStore> decorator) {
    return new AuthorizingLocks(
        new KeyLocks(decorator.apply(store(caller)), watches(caller), environment.scheduler()),
        caller,
        this);
  }

  /** Returns the revalidator of callers who were admitted earlier. */
  CallerRevalidator callers() {
    return callers;
  }
}
