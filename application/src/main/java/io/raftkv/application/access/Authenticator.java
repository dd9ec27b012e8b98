package io.raftkv.application.access;

import io.raftkv.application.api.auth.Credentials;
import io.raftkv.application.clock.StoreTime;
import io.raftkv.application.port.auth.Tokens;
import io.raftkv.application.problem.DenialMessages;
import io.raftkv.domain.access.Actor;
import io.raftkv.domain.access.ApiKey;
import io.raftkv.domain.access.AuthState;
import io.raftkv.domain.access.Credential;
import io.raftkv.domain.access.Denial;
import io.raftkv.domain.access.Principal;
import io.raftkv.domain.access.Resolution;
import io.raftkv.domain.access.RevokedToken;
import io.raftkv.domain.access.User;
import java.time.InstantSource;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Authenticates credentials against the auth state that this node has applied. Another node may
 * have acknowledged changes that this node does not know yet. Thread-safe.
 */
final class Authenticator {
  private static final int KEY_CHARS_MAX = 512;
  private static final int TOKEN_CHARS_MAX = 4096;

  private final Supplier<AuthState> authState;
  private final Tokens tokens;
  private final InstantSource clock;
  private final TokenRenewals renewals = new TokenRenewals();

  Authenticator(Supplier<AuthState> authState, Tokens tokens, InstantSource clock) {
    this.authState = authState;
    this.tokens = tokens;
    this.clock = clock;
  }

  /** The result of authenticating credentials. */
  sealed interface Result {
    /** The credentials belong to a user. */
    record Known(Principal principal, long authRevision, long expiresMillis) implements Result {}

    /** The credentials are invalid here, but may be valid by what another node has acknowledged. */
    record Uncertain(String reason) implements Result {}

    /** The credentials are invalid, whatever this node has not applied yet. */
    record Refused(String reason) implements Result {}
  }

  Result authenticate(Credentials credentials) {
    AuthState now = authState.get();
    long revision = now.revision(); // read first: a concurrent change is checked again
    Identified identified = identified(credentials, now);
    if (identified == null) {
      String reason = whyUnknown(credentials);
      return switch (credentials) {
        case Credentials.ApiKey(String text) when text.length() <= KEY_CHARS_MAX ->
            new Result.Uncertain(reason);
        case Credentials.Bearer(String text, _)
            when tokens.dependsOnUsers()
                && text.length() <= TOKEN_CHARS_MAX
                && tokens.verify(text) == null ->
            new Result.Uncertain(reason);
        case Credentials.Certificate _ -> new Result.Uncertain(reason);
        case Credentials.ApiKey _,
            Credentials.Bearer _,
            Credentials.None _,
            Credentials.Unreadable _ ->
            new Result.Refused(reason);
      };
    }
    Actor actor = identified.actor();
    return switch (now.resolve(actor, CredentialTime.of(actor, now, clock))) {
      case Resolution.Known(Principal principal) -> {
        // A revoked token is not renewed, so it expires before the revocation is forgotten.
        if (identified.toRenew() != null) {
          renewals.renew(identified.toRenew(), clock.millis());
        }
        yield new Result.Known(principal, revision, identified.expiresMillis());
      }
      case Resolution.Rejected(Denial why) ->
          isFinal(why, actor, now)
              ? new Result.Refused(DenialMessages.of(why))
              : new Result.Uncertain(DenialMessages.of(why));
    };
  }

  /**
   * Returns whether a denial is final. A user can be created or enabled later, but an ended token
   * stays invalid.
   */
  private static boolean isFinal(Denial why, Actor actor, AuthState now) {
    User user = now.user(actor.userId());
    return switch (why) {
      case TOKEN_REVOKED ->
          !(actor.credential() instanceof Credential.Token token)
              || user == null
              || token.epoch() <= user.epoch();
      case KEY_EXPIRED -> true;
      case NO_CREDENTIAL, NO_USER, USER_DISABLED, NO_KEY, ROLE, SCOPE, OWNER, ABOVE_OWN -> false;
    };
  }

  /** The user that credentials belong to, and the time at which they expire by themselves. */
  private record Identified(Actor actor, long expiresMillis, Tokens.@Nullable Claims toRenew) {
    Identified(Actor actor) {
      this(actor, Long.MAX_VALUE, null);
    }
  }

  /**
   * Returns whether the token is valid at this time. A token from a clock that was far ahead is
   * invalid, because it would be valid for too long.
   */
  private boolean isValidNow(Tokens.Claims claims, boolean isRenewedByUse) {
    long now = StoreTime.of(clock).latestMillis(claims.issuedMillis());
    return (isRenewedByUse ? renewals.expiresMillis(claims) : claims.expiresMillis()) > now
        && claims.issuedMillis() <= now + RevokedToken.KEPT_BEYOND_MILLIS;
  }

  /** Returns the user that the credentials belong to, or null if there is none. */
  private @Nullable Identified identified(Credentials credentials, AuthState now) {
    return switch (credentials) {
      case Credentials.None _, Credentials.Unreadable _ -> null;
      case Credentials.ApiKey(String text) -> {
        ApiKey key = text.length() > KEY_CHARS_MAX ? null : now.key(ApiKeySecrets.digest(text));
        if (key == null) {
          yield null;
        }
        yield new Identified(
            new Actor(key.userId(), new Credential.Key(key.id())),
            key.expiresMillis() == ApiKey.NEVER ? Long.MAX_VALUE : key.expiresMillis(),
            null);
      }
      case Credentials.Bearer(String text, boolean isRenewedByUse) -> {
        Tokens.Claims claims = text.length() > TOKEN_CHARS_MAX ? null : tokens.verify(text);
        if (claims == null && isRenewedByUse && text.length() <= TOKEN_CHARS_MAX) {
          yield external(text, now); // only clients of etcd ask for renewals
        }
        if (claims == null || !isValidNow(claims, isRenewedByUse)) {
          yield null;
        }
        Actor actor = new Actor(claims.userId(), new Credential.Token(claims.id(), claims.epoch()));
        yield isRenewedByUse && claims.isRenewable()
            ? new Identified(actor, Long.MAX_VALUE, claims)
            : new Identified(actor, claims.expiresMillis(), null);
      }
      case Credentials.Certificate(String name) -> {
        User user = now.user(name);
        yield user == null
            ? null
            : new Identified(new Actor(user.id(), new Credential.Certificate()));
      }
    };
  }

  private @Nullable Identified external(String token, AuthState now) {
    Tokens.ExternalClaims claims = tokens.verifyExternal(token);
    if (claims == null || claims.expiresMillis() <= StoreTime.of(clock).latestMillis(0)) {
      return null;
    }
    User user = now.user(claims.userName());
    return user == null || claims.authRevision() < now.revision()
        ? null
        : new Identified(
            new Actor(user.id(), new Credential.Token(claims.id(), user.epoch())),
            claims.expiresMillis(),
            null);
  }

  private static String whyUnknown(Credentials credentials) {
    return switch (credentials) {
      case Credentials.None _ -> "no credential was sent";
      case Credentials.Unreadable _ -> "the credentials cannot be read";
      case Credentials.ApiKey _ -> "the API key is not known, or was revoked";
      case Credentials.Bearer _ -> "the token is not valid, or has expired";
      case Credentials.Certificate _ -> "no user has the name in the certificate";
    };
  }
}
