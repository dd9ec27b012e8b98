package io.raftkv.adapters.keys;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.util.ArrayList;
import java.util.List;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;
import org.jspecify.annotations.Nullable;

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
      List<Certificate> certificates =
          new ArrayList<>(
              CertificateFactory.getInstance("X.509")
                  .generateCertificates(new ByteArrayInputStream(pem)));
      if (certificates.isEmpty()) {
        throw new IOException(message);
      }
      if (withDefaults) {
        for (TrustManager usual : trustManagers(null)) {
          certificates.addAll(List.of(((X509TrustManager) usual).getAcceptedIssuers()));
        }
      }
      KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
      store.load(null, null);
      for (Certificate certificate : certificates) {
        store.setCertificateEntry("authority-" + store.size(), certificate);
      }
      return trustManagers(store);
    } catch (GeneralSecurityException e) {
      throw new IOException(message, e);
    }
  }

  private static TrustManager[] trustManagers(@Nullable KeyStore store)
      throws GeneralSecurityException {
    TrustManagerFactory trust =
        TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
    trust.init(store);
    return trust.getTrustManagers();
  }
}
