package io.raftkv.trust;

import java.net.Socket;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.stream.Stream;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedKeyManager;
import org.jspecify.annotations.Nullable;

/**
 * A key manager with one chain for each side of a connection. The JDK's own cannot choose by the
 * side, and takes no chain with two paths, such as a cross-signed one. Immutable.
 */
public final class OwnKeys extends X509ExtendedKeyManager {
  private static final String SERVER = "server";
  private static final String CLIENT = "client";

  private final OwnChain asServer;
  private final OwnChain asClient;

  public OwnKeys(OwnChain asServer, OwnChain asClient) {
    this.asServer = asServer;
    this.asClient = asClient;
  }

  private OwnChain chain(String alias) {
    return CLIENT.equals(alias) ? asClient : asServer;
  }

  /** Returns whether the other party takes the chain. A kind may name the signer's too: EC_RSA. */
  private boolean suits(String alias, String kind, Principal @Nullable [] issuers) {
    List<X509Certificate> chain = chain(alias).certificates();
    return chain.get(0).getPublicKey().getAlgorithm().equals(kind.split("_", 2)[0])
        && (issuers == null
            || issuers.length == 0
            || chain.stream()
                .map(X509Certificate::getIssuerX500Principal)
                .anyMatch(List.of(issuers)::contains));
  }

  @Override
  public String @Nullable [] getServerAliases(String kind, Principal @Nullable [] issuers) {
    return suits(SERVER, kind, issuers) ? new String[] {SERVER} : null;
  }

  @Override
  public String @Nullable [] getClientAliases(String kind, Principal @Nullable [] issuers) {
    return suits(CLIENT, kind, issuers) ? new String[] {CLIENT} : null;
  }

  @Override
  public @Nullable String chooseServerAlias(
      String kind, Principal @Nullable [] issuers, @Nullable Socket socket) {
    return suits(SERVER, kind, issuers) ? SERVER : null;
  }

  @Override
  public @Nullable String chooseClientAlias(
      String[] kinds, Principal @Nullable [] issuers, @Nullable Socket socket) {
    return Stream.of(kinds).anyMatch(kind -> suits(CLIENT, kind, issuers)) ? CLIENT : null;
  }

  @Override
  public @Nullable String chooseEngineServerAlias(
      String kind, Principal @Nullable [] issuers, SSLEngine engine) {
    return chooseServerAlias(kind, issuers, null);
  }

  @Override
  public @Nullable String chooseEngineClientAlias(
      String[] kinds, Principal @Nullable [] issuers, SSLEngine engine) {
    return chooseClientAlias(kinds, issuers, null);
  }

  @Override
  public X509Certificate[] getCertificateChain(String alias) {
    return chain(alias).certificates().toArray(X509Certificate[]::new);
  }

  @Override
  public PrivateKey getPrivateKey(String alias) {
    return chain(alias).key();
  }
}
