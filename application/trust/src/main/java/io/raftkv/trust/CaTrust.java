package io.raftkv.trust;

import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedTrustManager;
import org.jspecify.annotations.Nullable;

/**
 * A trust manager that holds each authority to its validity, usages, path length and name
 * constraints. The JDK's own takes only the name and the key from a trusted certificate.
 * Thread-safe.
 */
public final class CaTrust extends StricterTrust {
  private static final String SERVERS = "1.3.6.1.5.5.7.3.1";
  private static final String CLIENTS = "1.3.6.1.5.5.7.3.2";

  private final CaLimits limits;

  private CaTrust(X509ExtendedTrustManager jdk) {
    super(jdk);
    this.limits = new CaLimits(List.of(jdk.getAcceptedIssuers()));
  }

  /** Returns a trust manager that trusts only these authorities. */
  public static X509ExtendedTrustManager of(Collection<? extends Certificate> cas) {
    try {
      KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
      store.load(null, null);
      for (Certificate ca : cas) {
        store.setCertificateEntry("authority-" + store.size(), ca);
      }
      return new CaTrust(ofJdk(store));
    } catch (GeneralSecurityException | IOException e) {
      throw new IllegalStateException("every JDK can keep certificates in memory", e);
    }
  }

  /** Returns a trust manager that trusts these authorities, and those of the JVM. */
  public static X509ExtendedTrustManager withDefaults(Collection<? extends Certificate> cas)
      throws GeneralSecurityException {
    List<Certificate> all = new ArrayList<>(cas);
    all.addAll(List.of(ofJdk(null).getAcceptedIssuers()));
    return of(all);
  }

  private static X509ExtendedTrustManager ofJdk(@Nullable KeyStore store)
      throws GeneralSecurityException {
    TrustManagerFactory factory = TrustManagerFactory.getInstance("PKIX");
    factory.init(store);
    return (X509ExtendedTrustManager) factory.getTrustManagers()[0];
  }

  @Override
  protected void check(X509Certificate[] chain, boolean ofServer, @Nullable String host)
      throws CertificateException {
    limits.check(chain, ofServer ? SERVERS : CLIENTS, host);
  }

  @Override
  X509Certificate[] view(X509Certificate[] chain) {
    return LenientUsage.of(chain);
  }
}
