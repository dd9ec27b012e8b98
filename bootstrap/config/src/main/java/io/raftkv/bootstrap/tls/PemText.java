package io.raftkv.bootstrap.tls;

import java.io.ByteArrayInputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.cert.CRL;
import java.security.cert.CRLException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import nl.altindag.ssl.pem.util.PemUtils;
import org.jspecify.annotations.Nullable;

/**
 * The text of a PEM file. The JDK reads the usual forms, because loading Bouncy Castle takes a
 * large part of a start. Bouncy Castle reads all others.
 *
 * @param setting the setting that names the file
 */
record PemText(String setting, Path file, String text) {
  private static final byte[] PROBE = {1};

  /** The block that openssl writes before an EC key. The key names its curve too. */
  private static final Pattern CURVE =
      Pattern.compile(
          "-----BEGIN EC PARAMETERS-----.*?-----END EC PARAMETERS-----", Pattern.DOTALL);

  private static final Pattern BLOCK =
      Pattern.compile("(?m)^-----BEGIN ([A-Z ]+)-----$([A-Za-z0-9+/=\\s]+)^-----END \\1-----$");

  /** The signature algorithm of each kind of key, to check whether a key fits a certificate. */
  private static final Map<String, String> SIGNATURES =
      Map.of("RSA", "SHA256withRSA", "EC", "SHA256withECDSA", "EdDSA", "EdDSA");

  /** Returns all certificates in the text, at least one. */
  List<X509Certificate> certificates() {
    try {
      CertificateFactory factory = CertificateFactory.getInstance("X.509");
      List<X509Certificate> certificates = new ArrayList<>();
      for (byte[] block : blocks("CERTIFICATE")) {
        ByteArrayInputStream bytes = new ByteArrayInputStream(block);
        certificates.add((X509Certificate) factory.generateCertificate(bytes));
        if (bytes.available() > 0) {
          throw new CertificateException("bytes follow the certificate");
        }
      }
      return certificates.isEmpty() ? PemUtils.parseCertificate(text) : List.copyOf(certificates);
    } catch (CertificateException | RuntimeException unreadable) {
      throw error("it holds no certificate in PEM form, or a damaged one; replace it");
    }
  }

  /** Returns all revocation lists in the text, at least one. It may also be one list in DER. */
  List<CRL> revocations() {
    try {
      List<CRL> lists =
          List.copyOf(
              CertificateFactory.getInstance("X.509")
                  .generateCRLs(
                      new ByteArrayInputStream(text.getBytes(StandardCharsets.ISO_8859_1))));
      if (!lists.isEmpty()) {
        return lists;
      }
    } catch (CertificateException | CRLException unreadable) {
      // reported below
    }
    throw error("it holds no revocation list, or a damaged one; replace it");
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
    List<byte[]> blocks = blocks("PRIVATE KEY");
    PrivateKey key =
        blocks.size() == 1 ? fittingKey(blocks.getFirst(), certified, signature) : null;
    if (key == null) {
      key = fittingKey(encoded(), certified, signature);
    }
    if (key != null) {
      return key;
    }
    throw error(
        "it is not the key of the certificate in "
            + setting.replace("key_file", "cert_file")
            + "; name two files that belong together");
  }

  /**
   * Returns the decoded blocks if the text has nothing but sound ones with the label, else none.
   */
  private List<byte[]> blocks(String label) {
    List<MatchResult> blocks = BLOCK.matcher(text).results().toList();
    if (!BLOCK.matcher(text).replaceAll("").isBlank()
        || !blocks.stream().allMatch(block -> block.group(1).equals(label))) {
      return List.of();
    }
    try {
      return blocks.stream().map(block -> Base64.getMimeDecoder().decode(block.group(2))).toList();
    } catch (IllegalArgumentException damaged) {
      return List.of();
    }
  }

  /** Returns a key of the JDK: with Bouncy Castle's, slower code would sign each handshake. */
  private static @Nullable PrivateKey fittingKey(
      byte[] pkcs8, PublicKey certified, String signature) {
    try {
      PrivateKey key =
          KeyFactory.getInstance(certified.getAlgorithm())
              .generatePrivate(new PKCS8EncodedKeySpec(pkcs8));
      return isPair(key, certified, signature) ? key : null;
    } catch (GeneralSecurityException | RuntimeException otherKindOrDamaged) {
      return null;
    }
  }

  private byte[] encoded() {
    try {
      return PemUtils.parsePrivateKey(CURVE.matcher(text).replaceAll("")).getEncoded();
    } catch (RuntimeException unreadable) { // of Ayza's or Bouncy Castle's
      throw error("it holds no private key in PEM form, or a damaged one; replace it");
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
