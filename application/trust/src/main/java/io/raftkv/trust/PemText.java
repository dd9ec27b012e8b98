package io.raftkv.trust;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.ByteArrayInputStream;
import java.nio.charset.StandardCharsets;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.cert.CRL;
import java.security.cert.CRLException;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.X509ExtendedKeyManager;

/**
 * The text of a PEM file. Only the JDK parses it: Bouncy Castle would slow down each start of
 * kvcli, and is too large for the Java client. Text outside the wanted blocks is ignored. Each
 * method throws a {@link TlsException} if the text lacks what the method returns.
 *
 * @param setting the setting, flag or variable that names the file
 */
public record PemText(String setting, String file, String text) {
  /** The identifier 1.2.840.10045.1.1 in DER, with which the parameters of a curve begin. */
  private static final String PRIME_FIELD = "\u0006\u0007*\u0086H\u00ce=\u0001\u0001";

  private static final Pattern BLOCK =
      Pattern.compile(
          "(?m)^#.*|-----BEGIN ([A-Z0-9 ]+)-----((?:[^-]++|-(?!----))*+)(-----END \\1-----)?");

  /** The headers and white space that a block may hold beside its Base64. */
  private static final Pattern FILLING = Pattern.compile("(?m)^.*:.*|\\s");

  /** Creates the text from the bytes of a file. */
  public PemText(String setting, String file, byte[] bytes) {
    this(setting, file, new String(bytes, ISO_8859_1));
  }

  /** Returns the bytes as a block of PEM. */
  public static String block(String label, byte[] der) {
    String lines = Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(der);
    return "-----BEGIN " + label + "-----\n" + lines + "\n-----END " + label + "-----\n";
  }

  /** Returns all certificates in the text, at least one. They may also be in DER or PKCS #7. */
  public List<X509Certificate> certificates() {
    try {
      CertificateFactory factory = CertificateFactory.getInstance("X.509");
      List<Certificate> found = new ArrayList<>();
      for (byte[] block : blocks("(X509 |TRUSTED )?CERTIFICATE")) {
        ByteArrayInputStream bytes = new ByteArrayInputStream(block);
        found.add(certificate(factory, bytes, block));
        if (bytes.available() > 0 && !text.contains("BEGIN TRUSTED")) { // openssl's trust settings
          throw new CertificateException("bytes follow the certificate");
        }
      }
      if (found.isEmpty()) {
        found.addAll(factory.generateCertificates(bytes()));
      }
      if (!found.isEmpty()) {
        return found.stream().map(X509Certificate.class::cast).toList();
      }
    } catch (CertificateException | IllegalArgumentException unreadable) {
      // reported below
    }
    throw error("it holds no certificate in PEM form, or a damaged one; replace it");
  }

  private Certificate certificate(
      CertificateFactory factory, ByteArrayInputStream bytes, byte[] block)
      throws CertificateException {
    try {
      return factory.generateCertificate(bytes);
    } catch (CertificateException e) {
      if (new String(block, StandardCharsets.ISO_8859_1).contains(PRIME_FIELD)) {
        throw error(
            "its key spells out the parameters of its curve, as the openssl of macOS does, and"
                + " Java needs the curve's name; create key and certificate anew with"
                + " -pkeyopt ec_param_enc:named_curve");
      }
      throw e;
    }
  }

  /** Returns all revocation lists in the text, at least one. It may also be one list in DER. */
  public List<CRL> revocations() {
    try {
      List<CRL> lists = List.copyOf(CertificateFactory.getInstance("X.509").generateCRLs(bytes()));
      if (!lists.isEmpty()) {
        return lists;
      }
    } catch (CertificateException | CRLException unreadable) {
      // reported below
    }
    throw error("it holds no revocation list, or a damaged one; replace it");
  }

  /**
   * Returns the private key of the first certificate of a chain. The key may be in PKCS #8, PKCS #1
   * or SEC 1, and must not be encrypted.
   */
  public PrivateKey keyOf(PemText chain) {
    PublicKey certified = chain.certificates().get(0).getPublicKey();
    List<byte[]> keys;
    try {
      keys = blocks("(RSA |EC )?PRIVATE KEY");
    } catch (IllegalArgumentException damaged) {
      keys = List.of();
    }
    for (byte[] der : keys) { // some tools write one format under the label of another
      for (byte[] pkcs8 : List.of(der, PrivateKeys.toPkcs8(der, certified))) {
        PrivateKey key = PrivateKeys.matching(pkcs8, certified);
        if (key != null) {
          return key;
        }
      }
    }
    if (text.contains("ENCRYPTED")) {
      throw error(
          "it is encrypted, but there is no setting for a passphrase; decrypt it by openssl pkey"
              + " -in OLD -out NEW");
    }
    if (keys.isEmpty()) {
      throw error("it holds no private key in PEM form, or a damaged one; replace it");
    }
    throw error(
        "it is not the key of the certificate in "
            + chain.setting
            + "; name two files that belong together");
  }

  /** Returns a key manager that presents the chain in this text, with its private key. */
  public X509ExtendedKeyManager keyManager(PemText key) {
    OwnChain own = OwnChain.of(this, key);
    return new OwnKeys(own, own);
  }

  /**
   * Returns the decoded blocks whose labels match the expression.
   *
   * @throws IllegalArgumentException if such a block is incomplete or not Base64
   */
  private List<byte[]> blocks(String labels) {
    List<byte[]> blocks = new ArrayList<>();
    for (Matcher block = BLOCK.matcher(text); block.find(); ) {
      if (block.group(1) != null && block.group(1).matches(labels)) {
        if (block.group(3) == null) {
          throw new IllegalArgumentException("a block has no end");
        }
        blocks.add(Base64.getDecoder().decode(FILLING.matcher(block.group(2)).replaceAll("")));
      }
    }
    return blocks;
  }

  private ByteArrayInputStream bytes() {
    return new ByteArrayInputStream(text.getBytes(ISO_8859_1));
  }

  /** Returns the exception for a fault of this file. */
  public TlsException error(String what) {
    return new TlsException(setting, file, what);
  }

  /** Returns the file's name without its text, which may be a private key. */
  @Override
  public String toString() {
    return "PemText[" + file + "]";
  }
}
