package io.raftkv.trust;

import java.security.GeneralSecurityException;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import org.jspecify.annotations.Nullable;

/** A factory of TLS contexts. */
public final class TlsContexts {
  private TlsContexts() {}

  /**
   * Returns a new context.
   *
   * @param keys null to present no certificate
   * @param trust null to trust the JDK's authorities; empty to trust nobody
   */
  public static SSLContext of(@Nullable KeyManager keys, TrustManager @Nullable [] trust) {
    try {
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(keys == null ? null : new KeyManager[] {keys}, trust, null);
      return context;
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("every JDK has TLS", e);
    }
  }

  /**
   * Returns the context of a client.
   *
   * @param cas null to trust the JDK's authorities
   * @param chain the client's certificates, which it presents if there is a key too
   * @throws TlsException if a text is invalid
   */
  public static SSLContext ofClient(
      @Nullable PemText cas, @Nullable PemText chain, @Nullable PemText key) {
    return of(
        chain == null || key == null ? null : chain.keyManager(key),
        cas == null ? null : new TrustManager[] {CaTrust.of(cas.certificates())});
  }
}
