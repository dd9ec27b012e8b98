package io.raftkv.application.access;

import io.raftkv.application.port.auth.Tokens;
import java.util.LinkedHashMap;
import java.util.UUID;

/** The expiry times of the tokens that their use at this node has renewed. Thread-safe. */
final class TokenRenewals {
  /** The most tokens, of about 100 bytes each. The least recently used one loses its renewal. */
  private static final int TOKENS_MAX = 50_000;

  private final LinkedHashMap<UUID, Long> expiries = new LinkedHashMap<>();

  /** Returns when the token expires, in milliseconds since the epoch. */
  synchronized long expiresMillis(Tokens.Claims token) {
    return Math.max(token.expiresMillis(), expiries.getOrDefault(token.id(), 0L));
  }

  /** Gives a valid token its whole lifetime again. */
  synchronized void renew(Tokens.Claims token, long nowMillis) {
    expiries.putLast(token.id(), nowMillis + token.expiresMillis() - token.issuedMillis());
    if (expiries.size() > TOKENS_MAX) {
      expiries.pollFirstEntry();
    }
  }
}
