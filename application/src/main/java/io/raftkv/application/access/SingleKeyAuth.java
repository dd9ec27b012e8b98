package io.raftkv.application.access;

import io.raftkv.application.api.Caller;
import io.raftkv.application.api.Origin;
import io.raftkv.application.api.auth.AccessControl;
import io.raftkv.application.api.auth.AuthReply;
import io.raftkv.application.api.auth.Credentials;
import io.raftkv.application.api.kv.KeyValueStore;
import io.raftkv.application.api.lock.Locks;
import io.raftkv.application.api.watch.Watches;
import io.raftkv.application.fairness.ClientId;
import io.raftkv.application.lock.KeyLocks;
import io.raftkv.application.port.Scheduler;
import io.raftkv.application.port.auth.AuditLog;
import io.raftkv.application.watch.PermittedWatches;
import io.raftkv.application.watch.WatchPermit;
import io.raftkv.domain.access.Action;
import io.raftkv.domain.access.Decision;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.function.UnaryOperator;

/**
 * Access control for a server that is private to the program that started it. The holder of one API
 * key may do everything, and everybody else nothing, whatever the auth state says.
 */
public final class SingleKeyAuth implements AccessControl {
  private final byte[] key;
  private final StoreProvider stores;
  private final Watches watches;
  private final Scheduler scheduler;
  private final Auditor audit;

  /**
   * Creates access control with this key. The audit log records changes of the cluster and copies
   * of the state.
   */
  public SingleKeyAuth(
      Credentials.ApiKey key,
      StoreProvider stores,
      Watches watches,
      AuditLog audit,
      Scheduler scheduler) {
    this.key = key.text().getBytes(StandardCharsets.UTF_8);
    this.scheduler = scheduler;
    this.stores = stores;
    this.watches = watches;
    this.audit = new Auditor(audit);
  }

  @Override
  public boolean isEnabled() {
    return true;
  }

  @Override
  public boolean hasAccounts() {
    return false;
  }

  @Override
  public AuthReply authenticate(Credentials credentials, Origin origin) {
    return credentials instanceof Credentials.ApiKey given
            && MessageDigest.isEqual(key, given.text().getBytes(StandardCharsets.UTF_8))
        ? new AuthReply.Admitted(new Caller.Unchecked(origin))
        : new AuthReply.Rejected("only the program that started this server may use it");
  }

  @Override
  public AuthReply authenticateFresh(Credentials credentials, Origin origin) {
    return authenticate(credentials, origin);
  }

  @Override
  public AuthReply confirm(Caller caller, Action action) {
    return new AuthReply.Admitted(caller);
  }

  @Override
  public Decision permit(Caller caller, Action action, String object) {
    if (action.isAudited()) {
      audit.allowed(caller, Auditor.word(action), object);
    }
    return Decision.ALLOWED;
  }

  @Override
  public KeyValueStore store(Caller caller) {
    return stores.forCaller(caller);
  }

  @Override
  public Watches watches(Caller caller) {
    return watches instanceof PermittedWatches permitted
        ? permitted.under(() -> WatchPermit.full(ClientId.of(caller)))
        : watches;
  }

  @Override
  public Locks locks(Caller caller) {
    return locks(caller, UnaryOperator.identity());
  }

  @Override
  public Locks locks(Caller caller, UnaryOperator<KeyValueStore> decorator) {
    return new KeyLocks(decorator.apply(store(caller)), watches(caller), scheduler);
  }
}
