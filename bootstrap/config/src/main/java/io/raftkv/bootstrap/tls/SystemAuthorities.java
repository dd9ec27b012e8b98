package io.raftkv.bootstrap.tls;

import io.raftkv.trust.TlsException;
import java.io.File;
import java.security.cert.X509Certificate;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import nl.altindag.ssl.util.TrustManagerUtils;

/** The authorities that a program in Go would trust on this machine, besides those of the JVM. */
final class SystemAuthorities {
  /** The bundles of Debian, Red Hat, SUSE and Alpine. The first that exists counts. */
  private static final List<String> BUNDLES =
      List.of(
          "/etc/ssl/certs/ca-certificates.crt",
          "/etc/pki/tls/certs/ca-bundle.crt",
          "/etc/ssl/ca-bundle.pem",
          "/etc/pki/ca-trust/extracted/pem/tls-ca-bundle.pem",
          "/etc/ssl/cert.pem");

  private SystemAuthorities() {}

  /** Reads the authorities. As in Go, a file that cannot be read adds none. */
  static List<X509Certificate> read(Map<String, String> environment) {
    Set<X509Certificate> all =
        new LinkedHashSet<>(
            List.of(
                TrustManagerUtils.createTrustManagerWithJdkTrustedCertificates()
                    .getAcceptedIssuers()));
    String named = environment.getOrDefault("SSL_CERT_FILE", "");
    (named.isEmpty() ? BUNDLES : List.of(named))
        .stream()
            .map(File::new)
            .filter(File::isFile)
            .findFirst()
            .ifPresent(file -> all.addAll(in(file)));
    for (String folder : environment.getOrDefault("SSL_CERT_DIR", "").split(":", -1)) {
      File[] files = folder.isEmpty() ? null : new File(folder).listFiles(File::isFile);
      for (File file : files == null ? new File[0] : files) {
        all.addAll(in(file));
      }
    }
    return List.copyOf(all);
  }

  private static List<X509Certificate> in(File file) {
    try {
      return TlsFiles.read("tls.peer_system_cas", file.toPath()).certificates();
    } catch (TlsException unreadable) {
      return List.of(); // the check of the node's own certificate names a missing authority
    }
  }
}
