package io.raftkv.application.access;

import io.raftkv.application.clock.StoreTime;
import io.raftkv.domain.access.Actor;
import io.raftkv.domain.access.ApiKey;
import io.raftkv.domain.access.AuthState;
import io.raftkv.domain.access.Credential;
import java.time.InstantSource;

/**
 * The time against which an API key's expiry is checked. While the store's time is in doubt, this
 * is the latest time that may be true, so that an expired key is never accepted.
 */
final class CredentialTime {
  private CredentialTime() {}

  /** Returns the time for {@link AuthState#resolve}, which checks the expiry of an API key. */
  static long of(Actor actor, AuthState state, InstantSource clock) {
    ApiKey key = actor.credential() instanceof Credential.Key(var id) ? state.key(id) : null;
    return key == null ? clock.millis() : StoreTime.of(clock).latestMillis(key.createdMillis());
  }
}
