package io.raftkv.application.port.auth;

import io.raftkv.domain.access.Role;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** Signs tokens, and verifies the tokens that it has signed. Thread-safe; does not block. */
public interface Tokens {
  /**
   * The claims in a token.
   *
   * @param role the user's role at the time of issue, as information for the client; the auth state
   *     decides what the user may do
   * @param epoch the user's epoch at the time of issue
   * @param issuedMillis the time of issue in milliseconds since the epoch, in whole seconds like
   *     {@code expiresMillis}
   * @param isRenewable whether use by a client of etcd renews the token
   */
  record Claims(
      UUID id,
      UUID userId,
      String userName,
      Role role,
      long epoch,
      long issuedMillis,
      long expiresMillis,
      boolean isRenewable) {}

  /** Returns a signed token with these claims. */
  String issue(Claims claims);

  /**
   * Returns the claims of the token. Returns null unless the token was issued here, or at another
   * node with the same secret. This method does not check whether the token has expired.
   */
  @Nullable Claims verify(String token);

  /**
   * Returns whether {@link #verify} may refuse a token until this node knows its user's password.
   */
  default boolean dependsOnUsers() {
    return false;
  }

  /**
   * The claims in a token that a trusted issuer has signed for a client of etcd.
   *
   * @param authRevision the last revision of the auth state at which the token is valid
   * @param expiresMillis {@link Long#MAX_VALUE} if the token names no end
   */
  record ExternalClaims(UUID id, String userName, long authRevision, long expiresMillis) {}

  /** Works as {@link #verify}, for the tokens of a trusted issuer. */
  default @Nullable ExternalClaims verifyExternal(String token) {
    return null;
  }
}
