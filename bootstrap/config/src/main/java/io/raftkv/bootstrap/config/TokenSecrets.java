package io.raftkv.bootstrap.config;

import java.util.Set;
import java.util.stream.Collectors;

/** Judges the secrets of {@code auth.jwt_secret} by the rule for cluster tokens. */
public final class TokenSecrets {
  private TokenSecrets() {}

  /** Returns the configured secrets that a stranger may know or guess. */
  public static Set<String> guessable(Configuration configuration) {
    return configuration.value(Settings.JWT_SECRET).stream()
        .filter(secret -> GuessableTokens.weaknessOf(secret) != null)
        .collect(Collectors.toUnmodifiableSet());
  }
}
