package io.raftkv.domain.access;

import java.util.UUID;

/**
 * A token that is refused although it has not expired.
 *
 * @param id the token's {@code jti}, which its refreshed tokens share
 * @param expiresMillis the time until which the revocation is remembered, in milliseconds since the
 *     epoch
 */
public record RevokedToken(UUID id, UUID userId, long expiresMillis) implements AuthEntry {
  /**
   * The time for which a revocation is remembered after the token has expired, in milliseconds. So
   * a revoked token stays refused even if a clock is wrong by up to a day. Tokens that were issued
   * by a clock further ahead are not accepted at all.
   */
  public static final long KEPT_BEYOND_MILLIS = 86_400_000;

  /** Rejects a negative time. */
  public RevokedToken {
    if (expiresMillis < 0) {
      throw new IllegalArgumentException("impossible token");
    }
  }
}
