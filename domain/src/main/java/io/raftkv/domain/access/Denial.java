package io.raftkv.domain.access;

/** The reason why a caller is denied an action. */
public enum Denial {
  /** The caller sent no credential, and the store has begun to require one. */
  NO_CREDENTIAL,

  /** The user does not exist, or no longer exists. */
  NO_USER,
  /** The user is disabled. */
  USER_DISABLED,
  /** The API key does not exist, or no longer exists. */
  NO_KEY,
  /** The API key has expired. */
  KEY_EXPIRED,
  /** The token was revoked, or the password was changed after the token was issued. */
  TOKEN_REVOKED,
  /** The caller's role does not allow the action. */
  ROLE,
  /** A key lies outside the caller's scope. */
  SCOPE,
  /** The account, API key or token belongs to another user. */
  OWNER,
  /** The requested API key would allow more than the caller's own credential. */
  ABOVE_OWN
}
