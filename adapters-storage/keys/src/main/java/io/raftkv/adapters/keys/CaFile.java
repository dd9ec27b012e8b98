package io.raftkv.adapters.keys;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftkv.trust.CaTrust;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateFactory;
import javax.net.ssl.TrustManager;

/** A reader of the certificate authorities of a key service. */
final class CaFile {
  private CaFile() {}

  /**
   * Reads the file that a variable names.
   *
   * @param withDefaults whether the JVM's authorities stay trusted
   */
  static TrustManager[] read(String variable, String file, boolean withDefaults)
      throws IOException {
    byte[] pem = SmallFile.read(variable + " file", file).getBytes(UTF_8);
    String message = "the " + variable + " file " + file + " must contain certificates in PEM";
    try {
      var cas =
          CertificateFactory.getInstance("X.509")
              .generateCertificates(new ByteArrayInputStream(pem));
      if (cas.isEmpty()) {
        throw new IOException(message);
      }
      return new TrustManager[] {withDefaults ? CaTrust.withDefaults(cas) : CaTrust.of(cas)};
    } catch (GeneralSecurityException e) {
      throw new IOException(message, e);
    }
  }
}
