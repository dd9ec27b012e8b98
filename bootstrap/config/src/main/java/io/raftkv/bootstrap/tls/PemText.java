package io.raftkv.bootstrap.tls;

import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import nl.altindag.ssl.pem.util.PemUtils;
import org.jspecify.annotations.Nullable;

/**
 * The text of a PEM file.
 *
 * @param setting the setting that names the file
 */
record PemText(String setting, Path file, String text) {
  private static final byte[] PROBE = {1};

  /** The block that openssl writes before an EC key. The key names its curve too. */
  private static final Pattern CURVE =
      Pattern.compile(
          "-----BEGIN EC PARAMETERS-----.*?-----END EC PARAMETERS-----", Pattern.DOTALL);

  /** The signature algorithm of each kind of key, to check whether a key fits a certificate. */
  private static final Map<String, String> SIGNATURES =
      Map.of("RSA", "SHA256withRSA", "EC", "SHA256withECDSA", "EdDSA", "EdDSA");

  /** Returns all certificates in the text, at least one. */
  List<X509Certificate> certificates() {
    try {
      return PemUtils.parseCertificate(text);
    } catch (RuntimeException unreadable) { // of Ayza's or Bouncy Castle's
      throw error("it holds no certificate in PEM form, or a damaged one; replace it");
    }
  }

  /** Returns the private key in the text, which must fit the certificate's public key. */
  PrivateKey key(PublicKey certified) {
    String kind = certified.getAlgorithm();
    String signature = SIGNATURES.get(kind);
    if (signature == null) {
      throw error("keys of the kind " + kind + " are not supported; " + CertifiedKey.ADVICE);
    }
    String curve = CertifiedKey.unusableCurve(certified);
    if (curve != null) {
      throw error("keys on the curve " + curve + " are not supported; " + CertifiedKey.ADVICE);
    }
    if (text.contains("ENCRYPTED")) {
      throw error(
          "it is encrypted, but there is no setting for a passphrase; decrypt it by openssl pkey"
              + " -in OLD -out NEW");
    }
    byte[] encoded = encoded();
    if (encoded == null) {
      throw error("it holds no private key in PEM form, or a damaged one; replace it");
    }
    try {
      // Creates a key of the JDK: with Bouncy Castle's, slower code would sign each handshake.
      PrivateKey key =
          KeyFactory.getInstance(kind).generatePrivate(new PKCS8EncodedKeySpec(encoded));
      if (isPair(key, certified, signature)) {
        return key;
      }
    } catch (GeneralSecurityException wrongKind) {
      // reported below
    }
    throw error(
        "it is not the key of the certificate in "
            + TlsFiles.CERTIFICATE
            + "; name two files that belong together");
  }

  private byte @Nullable [] encoded() {
    try {
      return PemUtils.parsePrivateKey(CURVE.matcher(text).replaceAll("")).getEncoded();
    } catch (RuntimeException unreadable) { // of Ayza's or Bouncy Castle's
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

  TlsException error(String what) {
    return new TlsException(setting, file, what);
  }

  /** Returns the file's name without its text, which may be a private key. */
  @Override
  public String toString() {
    return "PemText[" + file + "]";
  }
}
