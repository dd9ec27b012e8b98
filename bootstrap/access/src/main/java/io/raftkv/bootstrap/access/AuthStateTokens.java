package io.raftkv.bootstrap.access;

import io.raftkv.application.port.auth.Tokens;
import io.raftkv.domain.access.AuthEnabled;
import io.raftkv.domain.access.AuthState;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Login tokens that are signed with the secret in the replicated auth state, for nodes whose
 * configuration has no secret. Enabling authentication creates a new secret, which ends all earlier
 * tokens.
 */
public final class AuthStateTokens implements Tokens {
  private final Supplier<AuthState> authState;
  private final Duration life;
  private final InstantSource clock;
  private volatile @Nullable Signer latest;

  private record Signer(AuthEnabled authEnabled, JwtTokens tokens) {}

  /**
   * Creates tokens for the auth state that the supplier returns.
   *
   * @param life the longest time for which a token is valid
   */
  public AuthStateTokens(Supplier<AuthState> authState, Duration life, InstantSource clock) {
    this.authState = authState;
    this.life = life;
    this.clock = clock;
  }

  /** Returns the tokens of the present secret, or null while there is none. */
  private @Nullable JwtTokens tokens() {
    AuthEnabled authEnabled = authState.get().authEnabled();
    if (authEnabled == null || authEnabled.equals(AuthEnabled.WITHOUT_SECRET)) {
      return null;
    }
    Signer signer = latest;
    if (signer == null || !signer.authEnabled().equals(authEnabled)) {
      signer =
          new Signer(authEnabled, new JwtTokens(List.of(authEnabled.tokenSecret()), life, clock));
      latest = signer;
    }
    return signer.tokens();
  }

  /**
   * Returns an empty token if authentication was disabled during the login, since nobody needs one
   * then.
   */
  @Override
  public String issue(Claims claims) {
    JwtTokens tokens = tokens();
    return tokens == null ? "" : tokens.issue(claims);
  }

  @Override
  public @Nullable Claims verify(String token) {
    JwtTokens tokens = tokens();
    return tokens == null ? null : tokens.verify(token);
  }
}
