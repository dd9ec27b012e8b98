package io.raftkv.bootstrap.tls;

import java.net.Socket;
import java.security.cert.CRL;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedTrustManager;

/**
 * A trust manager that also refuses revoked certificates, and those with other names. Thread-safe.
 */
final class NarrowedTrust extends X509ExtendedTrustManager {
  private final X509ExtendedTrustManager cas;
  private final List<CRL> revoked;
  private final AllowedNames names;
  private final boolean namesServers;

  /**
   * Narrows the trust in these CAs.
   *
   * @param namesServers whether the names apply to called servers, too
   */
  NarrowedTrust(
      X509ExtendedTrustManager cas, List<CRL> revoked, AllowedNames names, boolean namesServers) {
    this.cas = cas;
    this.revoked = revoked;
    this.names = names;
    this.namesServers = namesServers;
  }

  private void check(X509Certificate[] chain, boolean withNames) throws CertificateException {
    for (X509Certificate certificate : chain) {
      if (revoked.stream().anyMatch(list -> list.isRevoked(certificate))) {
        throw new CertificateException("it is revoked");
      }
    }
    if (withNames) {
      names.check(chain[0]);
    }
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String authType)
      throws CertificateException {
    cas.checkClientTrusted(chain, authType);
    check(chain, true);
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String authType, Socket socket)
      throws CertificateException {
    cas.checkClientTrusted(chain, authType, socket);
    check(chain, true);
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
      throws CertificateException {
    cas.checkClientTrusted(chain, authType, engine);
    check(chain, true);
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String authType)
      throws CertificateException {
    cas.checkServerTrusted(chain, authType);
    check(chain, namesServers);
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String authType, Socket socket)
      throws CertificateException {
    cas.checkServerTrusted(chain, authType, socket);
    check(chain, namesServers);
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
      throws CertificateException {
    cas.checkServerTrusted(chain, authType, engine);
    check(chain, namesServers);
  }

  @Override
  public X509Certificate[] getAcceptedIssuers() {
    return cas.getAcceptedIssuers();
  }
}
