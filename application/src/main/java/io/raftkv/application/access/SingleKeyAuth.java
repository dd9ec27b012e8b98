package io.raftkv.application.access;

import io.raftkv.application.api.Caller;
import io.raftkv.application.api.Origin;
import io.raftkv.application.api.auth.AccessControl;
import io.raftkv.application.api.auth.AuthReply;
import io.raftkv.application.api.auth.Credentials;
import io.raftkv.application.api.kv.KeyValueStore;
import io.raftkv.application.api.lock.Locks;
import io.raftkv.application.api.watch.Watches;
import io.raftkv.domain.access.Action;
import io.raftkv.domain.access.Decision;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;

/**
 * Access control for a server that is private to the program that started it. The holder of one API
 * key may do everything, and everybody else nothing, whatever the auth state says.
 */
public final class SingleKeyAuth implements AccessControl {
  private final byte[] key;
  private final AccessControl open;

  /**
   * Creates access control with this key.
   *
   * @param open the access that the holder of the key gets
   */
  public SingleKeyAuth(Credentials.ApiKey key, NoAuth open) {
    this.key = bytes(key);
    this.open = open;
  }

  private static byte[] bytes(Credentials.ApiKey key) {
    return key.text().getBytes(StandardCharsets.UTF_8);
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
            && MessageDigest.isEqual(key, bytes(given))
        ? open.authenticate(credentials, origin)
        : new AuthReply.Rejected("only the program that started this server may use it");
  }

  @Override
  public AuthReply authenticateFresh(Credentials credentials, Origin origin) {
    return authenticate(credentials, origin);
  }

  @Override
  public AuthReply confirm(Caller caller, Action action) {
    return open.confirm(caller, action);
  }

  @Override
  public Decision permit(Caller caller, Action action, String object) {
    return open.permit(caller, action, object);
  }

  @Override
  public KeyValueStore store(Caller caller) {
    return open.store(caller);
  }

  @Override
  public Watches watches(Caller caller) {
    return open.watches(caller);
  }

  @Override
  public Locks locks(Caller caller) {
    return open.locks(caller);
  }
}
