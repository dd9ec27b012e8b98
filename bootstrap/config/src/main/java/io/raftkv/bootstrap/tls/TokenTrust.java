package io.raftkv.bootstrap.tls;

import java.security.PublicKey;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.List;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedTrustManager;
import org.jspecify.annotations.Nullable;

/** The trust manager that accepts the tokens' public keys, whatever their names and dates. */
final class TokenTrust extends EngineTrust {
  private final List<PublicKey> accepted;
  private final @Nullable X509ExtendedTrustManager others;

  /**
   * Creates the trust in these keys.
   *
   * @param others the check of all other certificates; null to refuse them
   */
  TokenTrust(List<PublicKey> accepted, @Nullable X509ExtendedTrustManager others) {
    this.accepted = accepted;
    this.others = others;
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
      throws CertificateException {
    if (!isOfToken(chain)) {
      others().checkClientTrusted(chain, authType, engine);
    }
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
      throws CertificateException {
    if (!isOfToken(chain)) {
      others().checkServerTrusted(chain, authType, engine);
    }
  }

  private boolean isOfToken(X509Certificate[] chain) {
    byte[] shown = chain[0].getPublicKey().getEncoded();
    return accepted.stream().anyMatch(key -> Arrays.equals(key.getEncoded(), shown));
  }

  private X509ExtendedTrustManager others() throws CertificateException {
    if (others == null) {
      throw new CertificateException("it shows the key of another token");
    }
    return others;
  }

  @Override
  public X509Certificate[] getAcceptedIssuers() {
    return new X509Certificate[0];
  }
}
