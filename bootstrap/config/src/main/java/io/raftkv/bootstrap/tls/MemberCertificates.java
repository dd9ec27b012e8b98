package io.raftkv.bootstrap.tls;

import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.function.Supplier;
import javax.net.ssl.SSLSession;

/**
 * The check that tells a calling node from a client, if one authority signs the certificates of
 * both. A node's certificate names the host of a member, since others check that when they call it.
 * Or it has the common name of this node's certificate, as all certificates of {@code raftkv init}
 * do. Thread-safe.
 *
 * @param hosts supplies the members' hosts; none if every trusted certificate passes
 */
public record MemberCertificates(Supplier<List<String>> hosts) {
  /** The check that lets every trusted certificate pass. */
  public static final MemberCertificates ANY = new MemberCertificates(List::of);

  void check(X509Certificate caller, SSLSession handshake) throws CertificateException {
    List<String> known = hosts.get();
    if (known.isEmpty()
        || AllowedNames.namesOneOf(caller, known)
        || hasOwnName(caller, handshake.getLocalCertificates())) {
      return;
    }
    throw new CertificateException(
        "it may be a client's, since it names none of the members' hosts "
            + known
            + "; to admit a node on a new host, let it join by https, or set tls.peer_names,"
            + " tls.peer_hosts or tls.peer_ca_file");
  }

  private static boolean hasOwnName(X509Certificate caller, Certificate[] own) {
    String name = AllowedNames.commonName(caller);
    return !name.isEmpty() && name.equals(AllowedNames.commonName((X509Certificate) own[0]));
  }
}
