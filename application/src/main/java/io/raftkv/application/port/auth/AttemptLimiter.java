package io.raftkv.application.port.auth;

import io.raftkv.application.api.Origin;
import java.time.Duration;

/**
 * Limits how often passwords can be guessed, by name and by address. Others who guess the password
 * of a name cannot lock out its owner. Thread-safe; bounded in memory; does not block.
 */
public interface AttemptLimiter {
  /**
   * Returns how long the client must wait before it may try to log in with this name. Zero admits
   * the attempt, and counts it.
   */
  Duration admit(String userName, Origin origin);

  /**
   * Notes that an admitted attempt has succeeded. The attempt no longer counts. From now on, others
   * who guess the password of the name do not delay logins from this address.
   */
  void succeeded(String userName, Origin origin);
}
