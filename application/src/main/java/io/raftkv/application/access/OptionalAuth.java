package io.raftkv.application.access;

import io.raftkv.application.api.Caller;
import io.raftkv.application.api.Origin;
import io.raftkv.application.api.auth.AccessControl;
import io.raftkv.application.api.auth.AuthReply;
import io.raftkv.application.api.auth.Credentials;
import io.raftkv.application.api.kv.KeyValueStore;
import io.raftkv.application.api.lock.Locks;
import io.raftkv.application.api.watch.Watches;
import io.raftkv.application.port.auth.AuthObserver;
import io.raftkv.domain.access.Action;
import io.raftkv.domain.access.AuthState;
import io.raftkv.domain.access.Decision;
import io.raftkv.domain.access.Denial;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.shard.ShardMap;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Access control for the transition during which clients get their credentials. It checks
 * credentials, and also serves callers who send none. Such callers cannot manage users, roles or
 * API keys.
 *
 * @param strict the access control that always requires credentials
 * @param open the access control that requires credentials only if the auth state enables
 *     authentication
 */
public record OptionalAuth(
    AccessControl strict, AccessControl open, Supplier<AuthState> authState, AuthObserver observer)
    implements AccessControl {
  @Override
  public boolean isEnabled() {
    return open.isEnabled();
  }

  @Override
  public boolean hasAccounts() {
    return true;
  }

  private AccessControl delegateFor(Credentials credentials) {
    return switch (credentials) {
      case Credentials.None _ -> open;
      // Many clients have a certificate for TLS alone.
      case Credentials.Certificate(String name) ->
          authState.get().user(name) == null ? open : strict;
      case Credentials.ApiKey _, Credentials.Bearer _, Credentials.Unreadable _ -> strict;
    };
  }

  private AccessControl delegateFor(Caller caller) {
    return caller instanceof Caller.Unchecked ? open : strict;
  }

  @Override
  public AuthReply authenticate(Credentials credentials, Origin origin) {
    return delegateFor(credentials).authenticate(credentials, origin);
  }

  @Override
  public AuthReply authenticateFresh(Credentials credentials, Origin origin) {
    return delegateFor(credentials).authenticateFresh(credentials, origin);
  }

  @Override
  public AuthReply authenticateEvenIfStale(Credentials credentials, Origin origin) {
    return delegateFor(credentials).authenticateEvenIfStale(credentials, origin);
  }

  @Override
  public AuthReply confirm(Caller caller, Action action) {
    return delegateFor(caller).confirm(caller, action);
  }

  @Override
  public Decision permit(Caller caller, Action action, String object) {
    if (!(caller instanceof Caller.Unchecked)) {
      return strict.permit(caller, action, object);
    }
    if (action == Action.OWN_ACCOUNT || action == Action.MANAGE_ACCESS) {
      var _ = strict.permit(caller, action, object); // records the denial
      return new Decision.Denied(Denial.NO_CREDENTIAL);
    }
    Decision decision = open.permit(caller, action, object);
    if (decision.equals(Decision.ALLOWED)) {
      observer.attempt(AuthObserver.Method.NONE, AuthObserver.Outcome.SUCCESS);
    }
    return decision;
  }

  @Override
  public KeyValueStore store(Caller caller) {
    return delegateFor(caller).store(caller);
  }

  @Override
  public @Nullable KeyValueStore hiddenChanges(Caller caller) {
    return delegateFor(caller).hiddenChanges(caller);
  }

  @Override
  public Watches watches(Caller caller) {
    return delegateFor(caller).watches(caller);
  }

  @Override
  public Locks locks(Caller caller) {
    return locks(caller, UnaryOperator.identity());
  }

  @Override
  public Locks locks(Caller caller, UnaryOperator<KeyValueStore> decorator) {
    return delegateFor(caller).locks(caller, decorator);
  }

  @Override
  public ShardMap shards() {
    return strict.shards();
  }

  @Override
  public boolean hasRoots() {
    return strict.hasRoots();
  }

  @Override
  public long bytesOutside(KeyRange roots) {
    return strict.bytesOutside(roots);
  }
}
