package io.raftkv.bootstrap.doctor;

import io.raftkv.bootstrap.config.Configuration;
import io.raftkv.bootstrap.config.HostPort;
import io.raftkv.bootstrap.config.Settings;
import io.raftkv.bootstrap.tls.CertifiedKey;
import io.raftkv.bootstrap.tls.ChainExpiry;
import io.raftkv.bootstrap.tls.NodeTls;
import io.raftkv.trust.PemText;
import io.raftkv.trust.TlsException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;

/** The check of the TLS files: their validity, time and hosts, and who can read the key. */
final class CertificatesCheck implements Check {
  private static final Duration SOON = Duration.ofDays(30);

  private final Configuration settings;
  private final InstantSource clock;

  CertificatesCheck(Configuration configuration, InstantSource clock) {
    this.settings = configuration;
    this.clock = clock;
  }

  @Override
  public List<Finding> check() {
    Path file = settings.value(Settings.TLS_CERTIFICATE);
    NodeTls tls;
    X509Certificate own;
    try {
      byte[] bytes = Files.readAllBytes(file);
      tls = NodeTls.of(settings, clock); // the same checks and messages as at a start
      own =
          new PemText(Settings.TLS_CERTIFICATE.name(), file.toString(), bytes)
              .certificates()
              .getFirst();
    } catch (TlsException error) {
      return List.of(
          Finding.fail(
              "certificates",
              String.valueOf(error.getMessage()),
              "correct this: the server does not start with these files"));
    } catch (IOException e) {
      return List.of(
          Finding.fail(
              Settings.TLS_CERTIFICATE.name(),
              file + " cannot be read: " + e.getMessage(),
              "let the user that runs the server read the file, or name another"));
    }
    if (!tls.faults().isEmpty()) {
      return List.of(
          Finding.fail(
              "certificates", tls.faults().getFirst(), "correct this: others refuse these files"));
    }
    List<Finding> findings = new ArrayList<>();
    findings.add(time(file, own.getNotAfter().toInstant()));
    ChainExpiry first = tls.expiry();
    if (first.isOfAuthority() && first.at().isBefore(clock.instant().plus(SOON))) {
      findings.add(
          Finding.warn(
              "certificates",
              first.what() + " expires at " + first.at() + ", and all its certificates with it",
              "renew it on all nodes and clients; the server reads the file again by itself"));
    }
    String warning = CertifiedKey.warning(own.getPublicKey());
    if (warning != null) {
      findings.add(Finding.warn(Settings.TLS_CERTIFICATE.name(), warning, CertifiedKey.ADVICE));
    }
    HostPort http = settings.value(Settings.HTTP_ADDR);
    if (!http.isEveryInterface()) {
      findings.add(names(tls, own, Settings.HTTP_ADDR.name(), http.host()));
    }
    if (settings.value(Settings.RAFT_ENABLED)) {
      String host = settings.value(Settings.RAFT_ADDR).host();
      findings.add(names(tls, own, Settings.RAFT_ADDR.name(), host));
    }
    findings.add(readers(settings.value(Settings.TLS_KEY)));
    return findings;
  }

  private Finding time(Path file, Instant expiresAt) {
    long days = Duration.between(clock.instant(), expiresAt).toDays();
    String text =
        "the certificate in " + file + " fits its key, and is valid for another " + days + " days";
    return expiresAt.isBefore(clock.instant().plus(SOON))
        ? Finding.warn(
            Settings.TLS_CERTIFICATE.name(),
            text,
            "renew it; the server uses the new one without a restart")
        : Finding.ok(Settings.TLS_CERTIFICATE.name(), text);
  }

  private static Finding names(NodeTls tls, X509Certificate own, String setting, String host) {
    String why = LoopbackHandshake.refusal(tls.context(), own, host);
    return why == null
        ? Finding.ok(
            Settings.TLS_CERTIFICATE.name(),
            "the certificate is valid for " + host + " (" + setting + ")")
        : Finding.fail(
            Settings.TLS_CERTIFICATE.name(),
            "clients that call " + host + " (" + setting + ") refuse the certificate: " + why,
            "issue a certificate with this host among its subject alternative names");
  }

  private static Finding readers(Path key) {
    try {
      return Files.getPosixFilePermissions(key).contains(PosixFilePermission.OTHERS_READ)
          ? Finding.warn(
              Settings.TLS_KEY.name(),
              "every user of this machine can read " + key + ", and so impersonate this node",
              "chmod o= " + key)
          : Finding.ok(Settings.TLS_KEY.name(), "not every user can read " + key);
    } catch (IOException | UnsupportedOperationException notPosix) {
      return Finding.ok(Settings.TLS_KEY.name(), "this system does not say who can read " + key);
    }
  }
}
