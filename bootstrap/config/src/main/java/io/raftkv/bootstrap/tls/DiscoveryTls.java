package io.raftkv.bootstrap.tls;

import io.raftkv.trust.PemText;
import io.raftkv.trust.TlsContexts;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManager;
import nl.altindag.ssl.util.TrustManagerUtils;
import org.jspecify.annotations.Nullable;

/** The TLS with which a new node calls a discovery service. */
public final class DiscoveryTls {
  private DiscoveryTls() {}

  /**
   * Returns the sockets of {@link TlsContexts#ofClient}.
   *
   * @param trustsAll whether the operator has switched off the check of the server
   */
  public static SSLSocketFactory sockets(
      @Nullable PemText cas, @Nullable PemText chain, @Nullable PemText key, boolean trustsAll) {
    if (!trustsAll) {
      return TlsContexts.ofClient(cas, chain, key).getSocketFactory();
    }
    return TlsContexts.of(
            chain == null || key == null ? null : chain.keyManager(key),
            new TrustManager[] {TrustManagerUtils.createUnsafeTrustManager()})
        .getSocketFactory();
  }
}
