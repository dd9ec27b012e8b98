package io.raftkv.bootstrap.tls;

import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;

/**
 * The moment from which a node's certificates no longer work.
 *
 * @param what the certificate or authority that ends then, as the subject of a sentence
 */
public record ChainExpiry(Instant at, String what) {
  private static final String OWN = "the certificate";

  /** Returns the first expiry in a node's chain, with the authority that the chain leads to. */
  static ChainExpiry of(List<X509Certificate> chain, List<X509Certificate> authorities) {
    X509Certificate first = Collections.min(chain, Comparator.comparing(ChainExpiry::end));
    ChainExpiry own = new ChainExpiry(end(first), OWN);
    List<X509Certificate> issuers =
        authorities.stream()
            .filter(ca -> chain.stream().anyMatch(one -> hasSigned(ca, one)))
            .toList();
    // A renewed authority may stand beside its old certificate. A file for the certificates of
    // others admits nobody once all its authorities have ended.
    return (issuers.isEmpty() ? authorities : issuers)
        .stream()
            .max(Comparator.comparing(ChainExpiry::end))
            .map(ca -> new ChainExpiry(end(ca), "the authority " + ca.getSubjectX500Principal()))
            .map(own::orEarlier)
            .orElse(own);
  }

  private static boolean hasSigned(X509Certificate ca, X509Certificate certificate) {
    if (!certificate.getIssuerX500Principal().equals(ca.getSubjectX500Principal())) {
      return false;
    }
    try {
      certificate.verify(ca.getPublicKey());
      return true;
    } catch (GeneralSecurityException ofAnotherKey) {
      return false;
    }
  }

  private static Instant end(X509Certificate certificate) {
    return certificate.getNotAfter().toInstant();
  }

  ChainExpiry orEarlier(ChainExpiry other) {
    return other.at.isBefore(at) ? other : this;
  }

  /** Returns whether an authority ends before the node's own certificates. */
  public boolean isOfAuthority() {
    return !what.equals(OWN);
  }
}
