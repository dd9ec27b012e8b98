package io.raftkv.trust;

import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.cert.CertPathBuilder;
import java.security.cert.CertPathBuilderException;
import java.security.cert.CertStore;
import java.security.cert.CertificateException;
import java.security.cert.CollectionCertStoreParameters;
import java.security.cert.PKIXBuilderParameters;
import java.security.cert.TrustAnchor;
import java.security.cert.X509CertSelector;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The limits that trusted certificates put on the chains below them. Immutable. */
record CaLimits(List<X509Certificate> cas) {
  private static final String ANY_USAGE = "2.5.29.37.0";
  private static final String NAME_CONSTRAINTS = "2.5.29.30";
  private static final int KEY_CERT_SIGN = 5;
  private static final int DNS_NAME = 2;
  private static final int DIRECTORY_NAME = 4;

  /**
   * Checks that some authority may vouch for the chain. A renewed one may stand beside its old
   * certificate.
   *
   * @param usage the extended key usage that the chain needs
   * @param host the host that was called, if any
   */
  void check(X509Certificate[] chain, String usage, @Nullable String host)
      throws CertificateException {
    if (cas.contains(chain[0])) {
      chain[0].checkValidity();
      return;
    }
    String reason = "no trusted authority has signed it";
    for (X509Certificate ca : cas) {
      try {
        List<X509Certificate> path = path(ca, chain);
        if (!path.isEmpty()) {
          checkPath(ca, path, usage);
          checkNames(ca, path, host);
          return;
        }
      } catch (GeneralSecurityException | IOException e) {
        reason =
            "the authority "
                + ca.getSubjectX500Principal()
                + " cannot vouch for it: "
                + e.getMessage();
      }
    }
    throw new CertificateException(reason);
  }

  /**
   * Returns the path from the chain's owner to just below the authority; empty if there is none.
   */
  private static List<X509Certificate> path(X509Certificate ca, X509Certificate[] chain)
      throws GeneralSecurityException {
    if (Stream.of(chain)
        .map(X509Certificate::getIssuerX500Principal)
        .noneMatch(ca.getSubjectX500Principal()::equals)) {
      return List.of();
    }
    X509CertSelector owner = new X509CertSelector();
    owner.setCertificate(chain[0]);
    PKIXBuilderParameters search =
        new PKIXBuilderParameters(Set.of(new TrustAnchor(ca, null)), owner);
    search.setRevocationEnabled(false);
    search.addCertStore(
        CertStore.getInstance("Collection", new CollectionCertStoreParameters(List.of(chain))));
    try {
      return CertPathBuilder.getInstance("PKIX")
          .build(search)
          .getCertPath()
          .getCertificates()
          .stream()
          .map(X509Certificate.class::cast)
          .toList();
    } catch (CertPathBuilderException none) {
      return List.of();
    }
  }

  private static void checkPath(X509Certificate ca, List<X509Certificate> path, String usage)
      throws CertificateException {
    try {
      ca.checkValidity();
    } catch (CertificateException e) {
      throw new CertificateException(
          "it is valid only from "
              + ca.getNotBefore().toInstant()
              + " to "
              + ca.getNotAfter().toInstant(),
          e);
    }
    // Certificates before version 3 have no extensions.
    int pathLength = ca.getVersion() < 3 ? Integer.MAX_VALUE : ca.getBasicConstraints();
    boolean[] keyUsage = ca.getKeyUsage();
    require(
        pathLength >= 0 && (keyUsage == null || keyUsage[KEY_CERT_SIGN]),
        "it may not sign certificates");
    List<X509Certificate> signers = new ArrayList<>(path.subList(1, path.size()));
    require(
        signers.stream()
                .filter(one -> !one.getIssuerX500Principal().equals(one.getSubjectX500Principal()))
                .count()
            <= pathLength,
        "its path length allows fewer intermediate certificates");
    signers.add(ca);
    for (X509Certificate signer : signers) {
      List<String> usages = signer.getExtendedKeyUsage();
      require(
          usages == null || usages.contains(usage) || usages.contains(ANY_USAGE),
          "the extended key usage of " + signer.getSubjectX500Principal() + " forbids this use");
    }
  }

  /** A client's common name is that of a user, so constraints on hosts do not apply to it. */
  private static void checkNames(
      X509Certificate ca, List<X509Certificate> path, @Nullable String host)
      throws CertificateException, IOException {
    if (ca.getExtensionValue(NAME_CONSTRAINTS) == null) {
      return;
    }
    X509CertSelector names = new X509CertSelector();
    for (X509Certificate certificate : path) {
      if (!certificate.getSubjectX500Principal().getName().isEmpty()) {
        names.addPathToName(DIRECTORY_NAME, certificate.getSubjectX500Principal().getEncoded());
      }
      Collection<List<?>> others =
          Objects.requireNonNullElse(certificate.getSubjectAlternativeNames(), List.of());
      for (List<?> other : others) {
        if (other.get(1) instanceof String name) {
          addName(names, (Integer) other.get(0), name);
        }
      }
    }
    if (host != null
        && !host.matches("[\\d.]+|.*:.*")) { // it may have matched a wildcard or a common name
      addName(names, DNS_NAME, host.replaceFirst("\\.$", ""));
    }
    require(names.match(ca), "a name is outside its name constraints");
  }

  /** The JDK parses no host with a wildcard or an underscore, so letters stand for them. */
  private static void addName(X509CertSelector names, int type, String name) throws IOException {
    names.addPathToName(type, type == DNS_NAME ? name.replaceAll("[*_]", "x--x") : name);
  }

  private static void require(boolean holds, String otherwise) throws CertificateException {
    if (!holds) {
      throw new CertificateException(otherwise);
    }
  }
}
