package io.raftkv.trust;

import java.net.Socket;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSession;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.X509ExtendedTrustManager;
import org.jspecify.annotations.Nullable;

/** A trust manager that adds a check of its own to that of another. Thread-safe. */
public abstract class StricterTrust extends X509ExtendedTrustManager {
  private final X509ExtendedTrustManager first;

  protected StricterTrust(X509ExtendedTrustManager first) {
    this.first = first;
  }

  /**
   * Checks a chain that the other trust manager has accepted.
   *
   * @param host the host of the server that was called; null if it is unknown, or for a client
   */
  protected abstract void check(X509Certificate[] chain, boolean ofServer, @Nullable String host)
      throws CertificateException;

  /** Returns the chain as the other trust manager gets it. */
  X509Certificate[] view(X509Certificate[] chain) {
    return chain;
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String authType)
      throws CertificateException {
    first.checkClientTrusted(view(chain), authType);
    check(chain, false, null);
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String authType, Socket socket)
      throws CertificateException {
    first.checkClientTrusted(view(chain), authType, socket);
    check(chain, false, null);
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
      throws CertificateException {
    first.checkClientTrusted(view(chain), authType, engine);
    check(chain, false, null);
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String authType)
      throws CertificateException {
    first.checkServerTrusted(view(chain), authType);
    check(chain, true, null);
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String authType, Socket socket)
      throws CertificateException {
    first.checkServerTrusted(view(chain), authType, socket);
    SSLSession session = socket instanceof SSLSocket tls ? tls.getHandshakeSession() : null;
    check(chain, true, session == null ? null : session.getPeerHost());
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
      throws CertificateException {
    first.checkServerTrusted(view(chain), authType, engine);
    check(chain, true, engine == null ? null : engine.getPeerHost());
  }

  @Override
  public X509Certificate[] getAcceptedIssuers() {
    return first.getAcceptedIssuers();
  }
}
