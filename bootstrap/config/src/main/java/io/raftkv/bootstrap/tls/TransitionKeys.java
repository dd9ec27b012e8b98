package io.raftkv.bootstrap.tls;

import java.net.Socket;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.stream.Stream;
import javax.net.ssl.ExtendedSSLSession;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedKeyManager;
import org.jspecify.annotations.Nullable;

/**
 * The key manager of a node with both a certificate and a token. A node that has only the token
 * accepts no signatures but those of Ed25519. Such a node is shown the token's key, and all others
 * are shown the certificate. Thread-safe.
 */
final class TransitionKeys extends X509ExtendedKeyManager {
  private static final String OF_TOKEN = "token ";

  private final X509ExtendedKeyManager token;
  private final X509ExtendedKeyManager certificate;

  TransitionKeys(X509ExtendedKeyManager token, X509ExtendedKeyManager certificate) {
    this.token = token;
    this.certificate = certificate;
  }

  private static boolean wantsToken(SSLEngine engine) {
    return engine.getHandshakeSession() instanceof ExtendedSSLSession session
        && Stream.of(session.getPeerSupportedSignatureAlgorithms())
            .allMatch("Ed25519"::equalsIgnoreCase);
  }

  private static @Nullable String marked(@Nullable String alias) {
    return alias == null ? null : OF_TOKEN + alias;
  }

  @Override
  public @Nullable String chooseEngineServerAlias(
      String kind, Principal @Nullable [] issuers, SSLEngine engine) {
    return wantsToken(engine)
        ? marked(token.chooseEngineServerAlias(kind, issuers, engine))
        : certificate.chooseEngineServerAlias(kind, issuers, engine);
  }

  @Override
  public @Nullable String chooseEngineClientAlias(
      String[] kinds, Principal @Nullable [] issuers, SSLEngine engine) {
    return wantsToken(engine)
        ? marked(token.chooseEngineClientAlias(kinds, issuers, engine))
        : certificate.chooseEngineClientAlias(kinds, issuers, engine);
  }

  @Override
  public X509Certificate[] getCertificateChain(String alias) {
    return alias.startsWith(OF_TOKEN)
        ? token.getCertificateChain(alias.substring(OF_TOKEN.length()))
        : certificate.getCertificateChain(alias);
  }

  @Override
  public PrivateKey getPrivateKey(String alias) {
    return alias.startsWith(OF_TOKEN)
        ? token.getPrivateKey(alias.substring(OF_TOKEN.length()))
        : certificate.getPrivateKey(alias);
  }

  @Override
  public String @Nullable [] getServerAliases(String kind, Principal @Nullable [] issuers) {
    return certificate.getServerAliases(kind, issuers);
  }

  @Override
  public String @Nullable [] getClientAliases(String kind, Principal @Nullable [] issuers) {
    return certificate.getClientAliases(kind, issuers);
  }

  @Override
  public @Nullable String chooseServerAlias(
      String kind, Principal @Nullable [] issuers, @Nullable Socket socket) {
    return certificate.chooseServerAlias(kind, issuers, socket);
  }

  @Override
  public @Nullable String chooseClientAlias(
      String[] kinds, Principal @Nullable [] issuers, @Nullable Socket socket) {
    return certificate.chooseClientAlias(kinds, issuers, socket);
  }
}
