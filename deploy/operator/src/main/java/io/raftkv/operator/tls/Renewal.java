package io.raftkv.operator.tls;

import io.raftkv.operator.api.ClusterSpec;
import io.raftkv.operator.api.Durations;
import io.raftkv.trust.TlsException;
import io.raftkv.trust.issue.CertifiedKeyPair;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Renews the operator's CA and the nodes' certificate: computes from the contents of their Secrets
 * what these should hold now.
 *
 * <p>A new CA is trusted when two thirds of the old one's life are over. It signs only after half
 * of the remaining time, so that nodes and clients have learned of it. The old CA stays trusted
 * until it expires.
 *
 * @param hosts the names and addresses for the nodes' certificate
 */
public record Renewal(
    List<String> hosts, Duration validity, Duration renewBefore, Duration authorityValidity) {
  private static final String CERTIFICATE = ".crt";
  private static final String KEY = ".key";

  /** Returns the rules of a spec. */
  public static Renewal of(ClusterSpec.Tls tls, List<String> hosts) {
    Duration validity = Durations.parse(tls.validity());
    return new Renewal(
        hosts,
        validity,
        tls.renewBefore() == null ? validity.dividedBy(2) : Durations.parse(tls.renewBefore()),
        Durations.parse(tls.authorityValidity()));
  }

  /** Returns the longest time between two checks with which each renewal is still early enough. */
  public Duration period() {
    return Stream.of(renewBefore.dividedBy(5), authorityValidity.dividedBy(30))
        .min(Comparator.naturalOrder())
        .orElseThrow();
  }

  /**
   * Returns the contents of the CAs' Secret: without expired ones, and with a new one if it is due.
   */
  public Map<String, String> cas(Map<String, String> stored, Instant now) {
    List<CertifiedKeyPair> valid = new ArrayList<>(valid(stored, now));
    if (valid.isEmpty()
        || !now.isBefore(partWay(valid.getLast().made(), valid.getLast().end(), 2, 3))) {
      valid.add(CertifiedKeyPair.newCa(now, now.plus(authorityValidity)));
    }
    Map<String, String> contents = new TreeMap<>();
    for (CertifiedKeyPair ca : valid) {
      String name = ca.certificate().getSerialNumber().toString(16);
      contents.put(name + CERTIFICATE, Pem.text(ca.certificate()));
      contents.put(name + KEY, stored.getOrDefault(name + KEY, ca.keyText()));
    }
    return contents;
  }

  /**
   * Returns the contents of the nodes' Secret.
   *
   * @param cas a result of {@link #cas} for the same time
   */
  public Map<String, String> nodes(
      Map<String, String> stored, Map<String, String> cas, Instant now) {
    List<CertifiedKeyPair> valid = valid(cas, now);
    // A CA whose key was lost stays trusted, so that the nodes keep talking to each other.
    List<X509Certificate> trusted =
        Stream.concat(
                Pem.certificates(stored.get("ca.crt")).stream(),
                valid.stream().map(CertifiedKeyPair::certificate))
            .filter(ca -> ca.getNotAfter().toInstant().isAfter(now))
            .distinct()
            .toList();
    Map<String, String> contents = new TreeMap<>(stored);
    contents.put("ca.crt", trusted.stream().map(Pem::text).collect(Collectors.joining()));
    CertifiedKeyPair signer = signer(valid, now);
    Instant end =
        Stream.of(now.plus(validity).truncatedTo(ChronoUnit.SECONDS), signer.end())
            .min(Comparator.naturalOrder())
            .orElseThrow();
    CertifiedKeyPair present = read(stored.get("tls.crt"), stored.get("tls.key"));
    if (present == null || isDue(present, trusted, now, end)) {
      CertifiedKeyPair fresh = signer.issue(hosts, now, end);
      contents.put("tls.crt", Pem.text(fresh.certificate()));
      contents.put("tls.key", fresh.keyText());
    }
    return contents;
  }

  private boolean isDue(
      CertifiedKeyPair present, List<X509Certificate> trusted, Instant now, Instant possibleEnd) {
    return !present.names(hosts)
        || trusted.stream()
            .noneMatch(
                ca ->
                    ca.getSubjectX500Principal()
                        .equals(present.certificate().getIssuerX500Principal()))
        || Duration.between(present.made(), present.end()).compareTo(validity.plusSeconds(1)) > 0
        || (!now.isBefore(present.end().minus(renewBefore)) && possibleEnd.isAfter(present.end()));
  }

  private static CertifiedKeyPair signer(List<CertifiedKeyPair> valid, Instant now) {
    CertifiedKeyPair signer = valid.getFirst();
    for (CertifiedKeyPair newer : valid) {
      if (!now.isBefore(partWay(newer.made(), signer.end(), 1, 2))) {
        signer = newer;
      }
    }
    return signer;
  }

  private static Instant partWay(Instant from, Instant to, int numerator, int denominator) {
    return from.plus(Duration.between(from, to).multipliedBy(numerator).dividedBy(denominator));
  }

  /** Returns the CAs that have not expired, oldest first. */
  private static List<CertifiedKeyPair> valid(Map<String, String> stored, Instant now) {
    return stored.keySet().stream()
        .filter(name -> name.endsWith(CERTIFICATE))
        .map(name -> read(stored.get(name), stored.get(name.replace(CERTIFICATE, KEY))))
        .filter(Objects::nonNull)
        .filter(ca -> ca.end().isAfter(now))
        .sorted(Comparator.comparing(CertifiedKeyPair::made))
        .toList();
  }

  /** Returns the pair in two texts; null if one is missing, malformed or of another pair. */
  private static @Nullable CertifiedKeyPair read(
      @Nullable String certificate, @Nullable String key) {
    try {
      return CertifiedKeyPair.read(Pem.entry(certificate), Pem.entry(key));
    } catch (TlsException malformed) {
      return null;
    }
  }
}
