package io.raftkv.application.syntax;

import io.raftkv.domain.access.User;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.WeakHashMap;
import javax.naming.InvalidNameException;
import javax.naming.NamingException;
import javax.naming.directory.Attribute;
import javax.naming.ldap.LdapName;
import javax.naming.ldap.Rdn;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import javax.security.auth.x500.X500Principal;
import org.jspecify.annotations.Nullable;

/** Reads the name of a client from its certificate. */
public final class CertificateName {

  /** The names of certificates in use, since gRPC asks for one with each call. */
  private static final Map<X509Certificate, Optional<String>> KNOWN =
      Collections.synchronizedMap(new WeakHashMap<>());

  private CertificateName() {}

  /**
   * Returns the name in the certificate that the session's client has proved to own. The name is
   * the only common name of the subject.
   *
   * <p>Returns null if the client sent no certificate, or if the subject has no common name or
   * several. Returns null as well if the name has characters that names of users cannot have.
   */
  public static @Nullable String of(SSLSession session) {
    Certificate[] chain;
    try {
      chain = session.getPeerCertificates();
    } catch (SSLPeerUnverifiedException none) {
      return null;
    }
    return chain.length > 0 && chain[0] instanceof X509Certificate own
        ? KNOWN
            .computeIfAbsent(own, _ -> Optional.ofNullable(of(own.getSubjectX500Principal())))
            .orElse(null)
        : null;
  }

  /** Returns the only common name of the subject, or null. */
  public static @Nullable String of(X500Principal subject) {
    List<Object> names = new ArrayList<>();
    try {
      for (Rdn rdn : new LdapName(subject.getName()).getRdns()) {
        Attribute name = rdn.toAttributes().get("CN"); // ignores the case
        for (int i = 0; name != null && i < name.size(); i++) {
          names.add(name.get(i));
        }
      }
    } catch (InvalidNameException unreadable) {
      return null;
    } catch (NamingException e) {
      throw new IllegalStateException("attributes in memory are there", e);
    }
    return names.size() == 1 && names.getFirst() instanceof String name && User.isName(name)
        ? name
        : null;
  }
}
