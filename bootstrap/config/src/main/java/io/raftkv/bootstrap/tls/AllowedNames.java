package io.raftkv.bootstrap.tls;

import java.net.InetAddress;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import org.bouncycastle.asn1.x500.RDN;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x500.style.BCStyle;

/**
 * The common names and the hosts of which a certificate must have one each. An empty list allows
 * all.
 */
record AllowedNames(List<String> commonNames, List<String> hosts) {
  static final AllowedNames ALL = new AllowedNames(List.of(), List.of());

  static final int DNS_NAME = 2;
  static final int IP_ADDRESS = 7;

  void check(X509Certificate certificate) throws CertificateException {
    if (!commonNames.isEmpty() && !commonNames.contains(commonName(certificate))) {
      throw new CertificateException("its common name is none of " + commonNames);
    }
    if (!hosts.isEmpty() && !namesOneOf(certificate, hosts)) {
      throw new CertificateException("it names none of the hosts " + hosts);
    }
  }

  static boolean namesOneOf(X509Certificate certificate, List<String> hosts)
      throws CertificateException {
    Collection<List<?>> named =
        Objects.requireNonNullElse(certificate.getSubjectAlternativeNames(), List.of());
    return hosts.stream().anyMatch(host -> named.stream().anyMatch(name -> covers(name, host)));
  }

  /** Returns the certificate's common name; empty unless it has exactly one. */
  static String commonName(X509Certificate certificate) {
    RDN[] names =
        X500Name.getInstance(certificate.getSubjectX500Principal().getEncoded())
            .getRDNs(BCStyle.CN);
    return names.length == 1 && !names[0].isMultiValued()
        ? names[0].getFirst().getValue().toString()
        : "";
  }

  private static boolean covers(List<?> alternativeName, String host) {
    int kind = (Integer) alternativeName.get(0);
    String name = String.valueOf(alternativeName.get(1));
    try {
      InetAddress address = InetAddress.ofLiteral(host);
      return kind == IP_ADDRESS && address.equals(InetAddress.ofLiteral(name));
    } catch (IllegalArgumentException aName) {
      return kind == DNS_NAME
          && (name.equalsIgnoreCase(host)
              || name.equalsIgnoreCase(host.replaceFirst("^[^.]+\\.", "*.")));
    }
  }
}
