package io.raftkv.bootstrap.access;

import com.auth0.jwt.JWT;
import com.auth0.jwt.JWTVerifier;
import com.auth0.jwt.algorithms.Algorithm;
import com.auth0.jwt.exceptions.JWTVerificationException;
import com.auth0.jwt.interfaces.DecodedJWT;
import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.raftkv.application.port.auth.Tokens;
import java.io.ByteArrayInputStream;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.InvalidKeyException;
import java.security.KeyFactory;
import java.security.PublicKey;
import java.security.cert.CertificateFactory;
import java.security.interfaces.ECPublicKey;
import java.security.interfaces.RSAPublicKey;
import java.security.spec.X509EncodedKeySpec;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.util.Base64;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A node's own tokens, and the JSON Web Tokens that another issuer signs with etcd's claims.
 * Thread-safe.
 */
public final class ExternalTokens implements Tokens {
  private static final Pattern PEM =
      Pattern.compile("-----BEGIN (CERTIFICATE|PUBLIC KEY)-----([^-]+)-----END");
  private static final int REMEMBERED_MAX = 10_000;

  private final Tokens own;
  private final JWTVerifier verifier;
  private final Cache<ByteBuffer, ExternalClaims> verified =
      Caffeine.newBuilder().maximumSize(REMEMBERED_MAX).executor(Runnable::run).build();

  /**
   * Creates tokens that trust one issuer.
   *
   * @param pem the issuer's public key or certificate
   * @param method the only algorithm that is accepted, such as rs256
   * @throws GeneralSecurityException if the text has no key for that algorithm
   */
  public ExternalTokens(Tokens own, String pem, String method, InstantSource clock)
      throws GeneralSecurityException {
    this.own = own;
    Algorithm algorithm = algorithm(method, publicKey(pem, method.startsWith("es") ? "EC" : "RSA"));
    this.verifier =
        ((JWTVerifier.BaseVerification) JWT.require(algorithm).ignoreIssuedAt())
            .build(clock.withZone(ZoneOffset.UTC));
  }

  private static PublicKey publicKey(String pem, String type) throws GeneralSecurityException {
    Matcher block = PEM.matcher(pem);
    if (!block.find()) {
      throw new InvalidKeyException("it has no PUBLIC KEY or CERTIFICATE in PEM");
    }
    byte[] bytes;
    try {
      bytes = Base64.getMimeDecoder().decode(block.group(2));
    } catch (IllegalArgumentException e) {
      throw new InvalidKeyException("its Base64 is damaged", e);
    }
    if (block.group(1).equals("CERTIFICATE")) {
      bytes =
          CertificateFactory.getInstance("X.509")
              .generateCertificate(new ByteArrayInputStream(bytes))
              .getPublicKey()
              .getEncoded();
    }
    return KeyFactory.getInstance(type).generatePublic(new X509EncodedKeySpec(bytes));
  }

  private static Algorithm algorithm(String method, PublicKey key) {
    return switch (method) {
      case "rs256" -> Algorithm.RSA256((RSAPublicKey) key);
      case "rs384" -> Algorithm.RSA384((RSAPublicKey) key);
      case "rs512" -> Algorithm.RSA512((RSAPublicKey) key);
      case "ps256" -> Algorithm.RSA256PSS((RSAPublicKey) key);
      case "ps384" -> Algorithm.RSA384PSS((RSAPublicKey) key);
      case "ps512" -> Algorithm.RSA512PSS((RSAPublicKey) key);
      case "es256" -> Algorithm.ECDSA256((ECPublicKey) key);
      case "es384" -> Algorithm.ECDSA384((ECPublicKey) key);
      case "es512" -> Algorithm.ECDSA512((ECPublicKey) key);
      default -> throw new IllegalArgumentException("unknown algorithm " + method);
    };
  }

  @Override
  public String issue(Claims claims) {
    return own.issue(claims);
  }

  @Override
  public @Nullable Claims verify(String token) {
    return own.verify(token);
  }

  @Override
  public boolean dependsOnUsers() {
    return own.dependsOnUsers();
  }

  @Override
  public @Nullable ExternalClaims verifyExternal(String token) {
    ByteBuffer digest = JwtTokens.digest(token);
    ExternalClaims known = verified.getIfPresent(digest);
    if (known != null) {
      return known;
    }
    ExternalClaims claims =
        verifySignature(token, new UUID(digest.getLong(0), digest.getLong(Long.BYTES)));
    if (claims != null) {
      verified.put(digest, claims);
    }
    return claims;
  }

  private @Nullable ExternalClaims verifySignature(String token, UUID id) {
    DecodedJWT decoded = JwtTokens.decoded(token);
    if (decoded == null) {
      return null;
    }
    try {
      verifier.verify(decoded);
    } catch (JWTVerificationException _) {
      return null;
    }
    String name = decoded.getClaim("username").asString();
    Long revision = decoded.getClaim("revision").asLong();
    Long expires = JwtTokens.millis(decoded.getExpiresAtAsInstant());
    // The auth revisions of etcd begin with 1.
    return name == null || revision == null || revision < 1
        ? null
        : new ExternalClaims(id, name, revision - 1, expires == null ? Long.MAX_VALUE : expires);
  }
}
