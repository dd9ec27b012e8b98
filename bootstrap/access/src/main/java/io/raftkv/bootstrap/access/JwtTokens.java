package io.raftkv.bootstrap.access;

import com.auth0.jwt.JWT;
import com.auth0.jwt.JWTVerifier;
import com.auth0.jwt.algorithms.Algorithm;
import com.auth0.jwt.exceptions.JWTDecodeException;
import com.auth0.jwt.exceptions.JWTVerificationException;
import com.auth0.jwt.interfaces.Claim;
import com.auth0.jwt.interfaces.DecodedJWT;
import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.raftkv.application.port.auth.Tokens;
import io.raftkv.domain.access.Role;
import io.raftkv.domain.access.User;
import io.raftkv.domain.hash.Sha256;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The issuer and verifier of JSON Web Tokens. HMAC-SHA256 is the only algorithm that is accepted.
 * The first secret signs and all secrets verify, so a secret can be replaced while tokens signed
 * with it are still valid.
 *
 * <p>A guessable secret signs only together with the user's password hash, as in Django. The hash
 * has a random salt, is the same on all nodes and on a standby, and no API shows it.
 *
 * <p>Verified tokens are remembered by their SHA-256, so a client's next request costs a hash and
 * no signature check. Thread-safe.
 */
public final class JwtTokens implements Tokens {
  private static final String ISSUER = "raftkv";
  private static final String USER_ID = "user_id";
  private static final String USERNAME = "username";
  private static final String ROLE = "role";
  private static final String EPOCH = "epoch";
  private static final String RENEWABLE = "renewable";
  private static final int REMEMBERED_MAX = 10_000;

  private final List<String> secrets;
  private final Set<String> guessable;
  private final Function<UUID, @Nullable User> users;
  private final long lifeMillis;
  private final Clock clock;
  private final Cache<ByteBuffer, Claims> verified =
      Caffeine.newBuilder().maximumSize(REMEMBERED_MAX).executor(Runnable::run).build();

  /**
   * Creates tokens that the first secret signs.
   *
   * @param secrets the secrets, at least one
   * @param guessable those of the secrets that must not sign alone
   * @param users returns a user as this node knows it now
   * @param life the longest time for which a token is valid after its issue. It also ends tokens
   *     that were issued with a later expiry.
   */
  public JwtTokens(
      List<String> secrets,
      Set<String> guessable,
      Function<UUID, @Nullable User> users,
      Duration life,
      InstantSource clock) {
    this.secrets = List.copyOf(secrets);
    this.guessable = Set.copyOf(guessable);
    this.users = users;
    this.lifeMillis = life.toMillis();
    this.clock = clock.withZone(ZoneOffset.UTC);
  }

  /** Creates tokens with random secrets only. */
  JwtTokens(List<String> secrets, Duration life, InstantSource clock) {
    this(secrets, Set.of(), _ -> null, life, clock);
  }

  /**
   * Returns the key for the user's tokens; null if it would need a password that the user lacks.
   */
  private @Nullable Algorithm algorithm(String secret, @Nullable UUID userId) {
    if (!guessable.contains(secret)) {
      return Algorithm.HMAC256(secret);
    }
    User user = userId == null ? null : users.apply(userId);
    return user == null || user.passwordHash().isEmpty()
        ? null
        : Algorithm.HMAC256(user.passwordHash() + secret);
  }

  private JWTVerifier verifier(Algorithm algorithm) {
    JWTVerifier.BaseVerification verification =
        (JWTVerifier.BaseVerification)
            JWT.require(algorithm)
                .withIssuer(ISSUER)
                .withClaimPresence("exp")
                .acceptExpiresAt(Integer.MAX_VALUE) // the caller knows of renewals, and decides
                .withClaimPresence("iat")
                .ignoreIssuedAt() // the issuing node's clock may be ahead
                .withClaimPresence("jti");
    return verification.build(clock);
  }

  @Override
  public String issue(Claims claims) {
    Algorithm signer = algorithm(secrets.getFirst(), claims.userId());
    if (signer == null) {
      return ""; // the user has lost its password during the login, which ends all its tokens
    }
    return JWT.create()
        .withPayload(claims.isRenewable() ? Map.of(RENEWABLE, true) : Map.of())
        .withIssuer(ISSUER)
        .withJWTId(claims.id().toString())
        .withIssuedAt(Instant.ofEpochMilli(claims.issuedMillis()))
        .withExpiresAt(Instant.ofEpochMilli(claims.expiresMillis()))
        .withClaim(USER_ID, claims.userId().toString())
        .withClaim(USERNAME, claims.userName())
        .withClaim(ROLE, claims.role().name().toLowerCase(Locale.ROOT))
        .withClaim(EPOCH, claims.epoch())
        .sign(signer);
  }

  @Override
  public @Nullable Claims verify(String token) {
    ByteBuffer digest = digest(token);
    Claims known = verified.getIfPresent(digest);
    if (known != null) {
      return known;
    }
    Claims claims = verifySignature(token);
    if (claims != null) {
      verified.put(digest, claims);
    }
    return claims;
  }

  @Override
  public boolean dependsOnUsers() {
    return !guessable.isEmpty();
  }

  private @Nullable Claims verifySignature(String token) {
    DecodedJWT decoded = decoded(token);
    if (decoded != null) {
      UUID userId = uuid(decoded.getClaim(USER_ID).asString());
      for (String secret : secrets) {
        Algorithm algorithm = algorithm(secret, userId);
        try {
          if (algorithm != null) {
            return claims(verifier(algorithm).verify(decoded));
          }
        } catch (JWTVerificationException _) {
          // perhaps signed with another secret
        }
      }
    }
    return null;
  }

  /** Returns the decoded token, unverified, or null if the text is not one of our tokens. */
  static @Nullable DecodedJWT decoded(String token) {
    try {
      DecodedJWT decoded = JWT.decode(token);
      // The library accepts JSON's null for the header and the claims, and fails on it later.
      return isObject(decoded.getHeader())
              && isObject(decoded.getPayload())
              && isCanonical(decoded.getSignature())
          ? decoded
          : null;
    } catch (JWTDecodeException _) {
      return null;
    }
  }

  private static boolean isObject(String part) {
    byte[] json = Base64.getUrlDecoder().decode(part);
    return new String(json, StandardCharsets.UTF_8).strip().startsWith("{");
  }

  /**
   * Returns whether the signature is in the one canonical Base64 form. The signature does not
   * protect its own spelling, so without this check one token would have several texts.
   */
  private static boolean isCanonical(String signature) {
    try {
      byte[] bytes = Base64.getUrlDecoder().decode(signature);
      return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes).equals(signature);
    } catch (IllegalArgumentException _) {
      return false;
    }
  }

  static ByteBuffer digest(String token) {
    return ByteBuffer.wrap(Sha256.create().digest(token.getBytes(StandardCharsets.UTF_8)));
  }

  /** Returns the token's claims, or null if one of ours is missing or malformed. */
  private @Nullable Claims claims(DecodedJWT token) {
    UUID id = uuid(token.getId());
    UUID userId = uuid(token.getClaim(USER_ID).asString());
    String name = token.getClaim(USERNAME).asString();
    Role role = role(token.getClaim(ROLE));
    Long epoch = token.getClaim(EPOCH).asLong();
    Long issued = millis(token.getIssuedAtAsInstant());
    Long expires = millis(token.getExpiresAtAsInstant());
    return id == null
            || userId == null
            || name == null
            || role == null
            || epoch == null
            || issued == null
            || expires == null
            || expires <= issued
        ? null
        : new Claims(
            id,
            userId,
            name,
            role,
            epoch,
            issued,
            Math.min(expires, issued + lifeMillis),
            Boolean.TRUE.equals(token.getClaim(RENEWABLE).asBoolean()));
  }

  /** Returns the time in milliseconds since 1970, or null if it is missing or out of range. */
  static @Nullable Long millis(@Nullable Instant instant) {
    try {
      return instant == null ? null : instant.toEpochMilli();
    } catch (ArithmeticException _) {
      return null;
    }
  }

  private static @Nullable UUID uuid(@Nullable String text) {
    try {
      return text == null ? null : UUID.fromString(text);
    } catch (IllegalArgumentException _) {
      return null;
    }
  }

  private static @Nullable Role role(Claim claim) {
    String text = claim.asString();
    for (Role role : Role.values()) {
      if (role.name().toLowerCase(Locale.ROOT).equals(text)) {
        return role;
      }
    }
    return null;
  }

  long remembered() {
    verified.cleanUp();
    return verified.estimatedSize();
  }
}
