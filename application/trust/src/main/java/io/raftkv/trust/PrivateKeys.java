package io.raftkv.trust;

import java.io.ByteArrayOutputStream;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The decoder of the private key that belongs to a certificate's public key. */
final class PrivateKeys {
  private static final int OCTET_STRING = 0x04;
  private static final int SEQUENCE = 0x30;
  private static final byte[] VERSION_0 = {2, 1, 0};
  private static final byte[] PROBE = {1};

  /** The signature algorithm of each kind of key, to check whether a key fits a certificate. */
  private static final Map<String, String> SIGNATURES =
      Map.of("RSA", "SHA256withRSA", "EC", "SHA256withECDSA", "EdDSA", "EdDSA");

  private PrivateKeys() {}

  /**
   * Converts a key from PKCS #1 or SEC 1. PKCS #8 only adds a version and the identifier of the
   * algorithm (RFC 5208), and the public key begins with the same identifier (RFC 5280).
   */
  static byte[] toPkcs8(byte[] key, PublicKey certified) {
    byte[] info = certified.getEncoded();
    int algorithm = info[1] < 0 ? 2 + (info[1] & 0x7f) : 2; // behind the outer tag and length
    ByteArrayOutputStream fields = new ByteArrayOutputStream();
    fields.writeBytes(VERSION_0);
    fields.write(info, algorithm, 2 + (info[algorithm + 1] & 0x7f));
    fields.writeBytes(der(OCTET_STRING, key));
    return der(SEQUENCE, fields.toByteArray());
  }

  /** Returns an element of DER, whose content has less than 64 KiB. */
  private static byte[] der(int tag, byte[] content) {
    ByteArrayOutputStream element = new ByteArrayOutputStream();
    element.write(tag);
    if (content.length > 0xff) {
      element.write(0x82);
      element.write(content.length >> 8);
    } else if (content.length > 0x7f) {
      element.write(0x81);
    }
    element.write(content.length);
    element.writeBytes(content);
    return element.toByteArray();
  }

  /**
   * Returns the key, or null if it is damaged or belongs to another public key. For a rare kind of
   * key, only the handshake shows the latter.
   */
  static @Nullable PrivateKey matching(byte[] pkcs8, PublicKey certified) {
    String kind = certified.getAlgorithm();
    try {
      PrivateKey key = KeyFactory.getInstance(kind).generatePrivate(new PKCS8EncodedKeySpec(pkcs8));
      String signature = SIGNATURES.get(kind);
      return signature == null || isPair(key, certified, signature) ? key : null;
    } catch (GeneralSecurityException | RuntimeException otherKindOrDamaged) {
      return null;
    }
  }

  private static boolean isPair(PrivateKey key, PublicKey certified, String algorithm)
      throws GeneralSecurityException {
    Signature signature = Signature.getInstance(algorithm);
    signature.initSign(key);
    signature.update(PROBE);
    byte[] signed = signature.sign();
    signature.initVerify(certified);
    signature.update(PROBE);
    return signature.verify(signed);
  }
}
