package io.raftkv.testkit.tls;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Set;

/**
 * The desired contents of a certificate.
 *
 * @param subject the distinguished name, such as {@code CN=admin}
 * @param hosts the names and addresses for which the certificate is valid
 * @param usages the allowed uses of the key; if empty, the key has no such restriction
 * @param keyKind {@code EC}, {@code RSA}, {@code Ed25519}, or a curve such as {@code secp521r1}
 * @param begins the start of the validity
 * @param ends the end of the validity
 */
public record CertificateSpec(
    String subject,
    List<String> hosts,
    Set<Usage> usages,
    String keyKind,
    Instant begins,
    Instant ends) {
  /** A use of a certificate. */
  public enum Usage {
    /** The owner accepts connections. */
    SERVER,
    /** The owner opens connections. */
    CLIENT
  }

  private static CertificateSpec of(String subject, List<String> hosts, Set<Usage> usages) {
    Instant now = Instant.now();
    return new CertificateSpec(
        subject,
        hosts,
        usages,
        "EC",
        now.minus(Duration.ofHours(1)),
        now.plus(Duration.ofDays(365)));
  }

  /** Describes the certificate of a server on loopback. */
  public static CertificateSpec server() {
    return of("CN=server", List.of("localhost", "127.0.0.1"), Set.of(Usage.SERVER));
  }

  /** Describes the certificate of a client with this common name. */
  public static CertificateSpec client(String name) {
    return of("CN=" + name, List.of(), Set.of(Usage.CLIENT));
  }

  /** Describes the certificate of a cluster's node on loopback. */
  public static CertificateSpec node(String name) {
    return of("CN=" + name, List.of("localhost", "127.0.0.1"), Set.of(Usage.SERVER, Usage.CLIENT));
  }

  /** Returns a copy for other hosts. */
  public CertificateSpec forHosts(String... others) {
    return new CertificateSpec(subject, List.of(others), usages, keyKind, begins, ends);
  }

  /** Returns a copy with a key of another kind. */
  public CertificateSpec withKey(String kind) {
    return new CertificateSpec(subject, hosts, usages, kind, begins, ends);
  }

  /** Returns a copy with another validity. */
  public CertificateSpec valid(Instant from, Instant until) {
    return new CertificateSpec(subject, hosts, usages, keyKind, from, until);
  }

  /** Returns a copy with another subject. */
  public CertificateSpec named(String distinguishedName) {
    return new CertificateSpec(distinguishedName, hosts, usages, keyKind, begins, ends);
  }
}
