package io.raftkv.bootstrap.tls;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftkv.adapters.raft.options.PeerTls;
import io.raftkv.trust.OwnChain;
import io.raftkv.trust.OwnKeys;
import io.raftkv.trust.issue.CertifiedKeyPair;
import java.net.InetAddress;
import java.security.GeneralSecurityException;
import java.security.PublicKey;
import java.util.List;
import javax.crypto.KDF;
import javax.crypto.spec.HKDFParameterSpec;
import org.jspecify.annotations.Nullable;

/**
 * The TLS between nodes that share a {@code raft.cluster_token}. Immutable.
 *
 * <ol>
 *   <li>HKDF-SHA256 turns each token into the 32 bytes of an Ed25519 key. So all nodes with one
 *       token have the same key pair.
 *   <li>A node shows the key of its first token in a self-signed certificate, as caller and as
 *       server. TLS 1.3 proves that the node has the private key.
 *   <li>A node accepts the public keys of its tokens, and no others.
 * </ol>
 *
 * <p>Nodes of all releases must derive the same key.
 */
@SuppressWarnings("exports") // its callers read the adapter, too
public final class TokenTls {
  private static final String PURPOSE = "raftkv cluster token: Ed25519 key of the peers' TLS";
  private static final int KEY_BYTES = 32;

  private final OwnKeys keys;
  private final List<PublicKey> accepted;

  /** Derives the keys of one or more tokens. */
  public TokenTls(List<String> tokens) {
    List<CertifiedKeyPair> pairs = tokens.stream().map(TokenTls::keyOf).toList();
    OwnChain own = new OwnChain(pairs.getFirst().key(), List.of(pairs.getFirst().certificate()));
    keys = new OwnKeys(own, own);
    accepted = pairs.stream().map(pair -> pair.certificate().getPublicKey()).toList();
  }

  static CertifiedKeyPair keyOf(String token) {
    try {
      return CertifiedKeyPair.ofEd25519(
          KDF.getInstance("HKDF-SHA256")
              .deriveData(
                  HKDFParameterSpec.ofExtract()
                      .addIKM(token.getBytes(UTF_8))
                      .thenExpand(PURPOSE.getBytes(UTF_8), KEY_BYTES)));
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("this Java lacks HKDF", e);
    }
  }

  /** Returns the TLS of a node without certificates. The arguments are those of the result. */
  public PeerTls alone(boolean allowsPlain, @Nullable InetAddress source) {
    return new PeerTls(keys, new TokenTrust(accepted, null), true, allowsPlain, source);
  }

  /**
   * Returns the TLS of a node whose cluster changes between the token and certificates. It uses the
   * token only with nodes that have nothing else.
   */
  public PeerTls beside(PeerTls certificates) {
    return new PeerTls(
        new TransitionKeys(keys, certificates.keys()),
        new TokenTrust(accepted, certificates.trust()),
        false,
        certificates.allowsPlain(),
        certificates.source());
  }
}
