package io.raftkv.operator.tls;

import io.raftkv.trust.PemText;
import io.raftkv.trust.TlsException;
import java.security.cert.CertificateEncodingException;
import java.security.cert.X509Certificate;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The certificates and keys in the entries of Secrets. */
public final class Pem {
  private Pem() {}

  /** Returns the certificates in the text; none if it is missing or malformed. */
  public static List<X509Certificate> certificates(@Nullable String text) {
    try {
      return entry(text).certificates();
    } catch (TlsException malformed) {
      return List.of();
    }
  }

  static PemText entry(@Nullable String text) {
    return new PemText("an entry of", "a Secret", text == null ? "" : text);
  }

  static String text(X509Certificate certificate) {
    try {
      return PemText.block("CERTIFICATE", certificate.getEncoded());
    } catch (CertificateEncodingException e) {
      throw new IllegalStateException("a signed certificate has an encoding", e);
    }
  }
}
