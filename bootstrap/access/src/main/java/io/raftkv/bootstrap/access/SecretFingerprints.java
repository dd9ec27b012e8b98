package io.raftkv.bootstrap.access;

import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.UUID;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;

/**
 * Fingerprints that let nodes compare their secrets, without sending the secrets.
 *
 * <p>A fingerprint does not help to guess a secret. It has only 16 bits and never changes within a
 * cluster, so too many secrets have the same one; and to compute it for one guess takes 100,000
 * times the work of trying the guess on any token. The price is that one of 65,536 differences goes
 * unnoticed.
 */
public final class SecretFingerprints {
  private static final int ITERATIONS = 100_000;
  private static final int BITS = 16;

  private SecretFingerprints() {}

  /** Returns the fingerprints of the secrets, in their order. Takes some tenths of a second. */
  public static List<String> of(List<String> secrets, UUID clusterId) {
    // Nodes of 1.3.0 must get the same fingerprints.
    byte[] salt = ("raftkv auth.jwt_secret " + clusterId).getBytes(StandardCharsets.UTF_8);
    List<String> fingerprints = new ArrayList<>();
    try {
      SecretKeyFactory slowHash = SecretKeyFactory.getInstance("PBKDF2WithHmacSHA256");
      for (String secret : secrets) {
        PBEKeySpec spec = new PBEKeySpec(secret.toCharArray(), salt, ITERATIONS, BITS);
        fingerprints.add(HexFormat.of().formatHex(slowHash.generateSecret(spec).getEncoded()));
      }
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("every Java has PBKDF2", e);
    }
    return fingerprints;
  }
}
