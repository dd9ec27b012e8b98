package io.raftkv.trust;

import java.io.IOException;
import java.net.Socket;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSession;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedTrustManager;
import org.jspecify.annotations.Nullable;

/**
 * A trust manager that holds each authority to its validity, usages, path length and name
 * constraints. The JDK's own takes only the name and the key from a trusted certificate.
 * Thread-safe.
 */
public final class CaTrust extends X509ExtendedTrustManager {
  private static final String SERVERS = "1.3.6.1.5.5.7.3.1";
  private static final String CLIENTS = "1.3.6.1.5.5.7.3.2";

  private final X509ExtendedTrustManager jdk;
  private final CaLimits limits;

  private CaTrust(X509ExtendedTrustManager jdk) {
    this.jdk = jdk;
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
  public void checkClientTrusted(X509Certificate[] chain, String authType)
      throws CertificateException {
    jdk.checkClientTrusted(chain, authType);
    limits.check(chain, CLIENTS, null);
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String authType, Socket socket)
      throws CertificateException {
    jdk.checkClientTrusted(chain, authType, socket);
    limits.check(chain, CLIENTS, null);
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
      throws CertificateException {
    jdk.checkClientTrusted(chain, authType, engine);
    limits.check(chain, CLIENTS, null);
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String authType)
      throws CertificateException {
    jdk.checkServerTrusted(chain, authType);
    limits.check(chain, SERVERS, null);
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String authType, Socket socket)
      throws CertificateException {
    jdk.checkServerTrusted(chain, authType, socket);
    SSLSession session = socket instanceof SSLSocket tls ? tls.getHandshakeSession() : null;
    limits.check(chain, SERVERS, session == null ? null : session.getPeerHost());
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
      throws CertificateException {
    jdk.checkServerTrusted(chain, authType, engine);
    limits.check(chain, SERVERS, engine == null ? null : engine.getPeerHost());
  }

  @Override
  public X509Certificate[] getAcceptedIssuers() {
    return jdk.getAcceptedIssuers();
  }
}
