package io.raftkv.bootstrap.tls;

import io.raftkv.bootstrap.config.Configuration;
import io.raftkv.bootstrap.config.Setting;
import io.raftkv.bootstrap.config.StandbySettings;
import io.raftkv.trust.CaTrust;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManager;
import org.jspecify.annotations.Nullable;

/** The TLS with which a node calls the other site. */
public final class StandbyTls {
  private StandbyTls() {}

  /**
   * Reads the files that the settings name, and returns sockets that use them.
   *
   * @throws TlsException if a file is invalid
   */
  public static SSLSocketFactory sockets(Configuration settings) {
    PemText cas = read(settings, StandbySettings.CA_FILE);
    PemText certificate = read(settings, StandbySettings.CERT_FILE);
    PemText key = read(settings, StandbySettings.KEY_FILE);
    KeyManager[] keys = {};
    if (certificate != null && key != null) {
      List<X509Certificate> chain = certificate.certificates();
      keys =
          new KeyManager[] {
            TlsMaterial.keys(certificate, chain, key.key(chain.getFirst().getPublicKey()))
          };
    }
    try {
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(
          keys, cas == null ? null : new TrustManager[] {CaTrust.of(cas.certificates())}, null);
      return context.getSocketFactory();
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("every JDK has TLS", e);
    }
  }

  private static @Nullable PemText read(Configuration settings, Setting<Optional<Path>> file) {
    return settings.value(file).map(path -> TlsFiles.read(file.name(), path)).orElse(null);
  }
}
