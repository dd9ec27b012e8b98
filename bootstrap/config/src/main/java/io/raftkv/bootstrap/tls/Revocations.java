package io.raftkv.bootstrap.tls;

import java.security.cert.CRL;
import java.security.cert.Certificate;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.WeakHashMap;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;

/**
 * The present revocation lists, for connections that are open already. TLS itself checks a
 * certificate only in the handshake. Thread-safe.
 */
public final class Revocations {
  /** The engines of the connections to and from other nodes. An ended one is garbage. */
  private final Set<SSLEngine> ofPeers =
      Collections.synchronizedSet(Collections.newSetFromMap(new WeakHashMap<>()));

  private volatile List<CRL> lists = List.of();

  Revocations() {}

  void use(TlsFiles.Texts texts) {
    lists = texts.revoked() == null ? List.of() : texts.revoked().revocations();
  }

  public boolean isEmpty() {
    return lists.isEmpty();
  }

  /** Returns whether the other party has shown a certificate that is revoked now. */
  public boolean revokes(SSLSession session) {
    try {
      return Arrays.stream(session.getPeerCertificates()).anyMatch(this::revokes);
    } catch (SSLPeerUnverifiedException _) {
      return false; // there is no certificate, or the handshake is still under way
    }
  }

  private boolean revokes(Certificate certificate) {
    return lists.stream().anyMatch(list -> list.isRevoked(certificate));
  }

  void addPeer(SSLEngine engine) {
    ofPeers.add(engine);
  }

  /** Ends TLS with the revoked nodes. Each such connection fails at its next read or write. */
  void closePeers() {
    for (SSLEngine engine : ofPeers.toArray(new SSLEngine[0])) {
      if (revokes(engine.getSession())) {
        ofPeers.remove(engine);
        engine.closeOutbound();
        try {
          engine.closeInbound();
        } catch (SSLException _) {
          // The engine only reports that the other node has not closed first.
        }
      }
    }
  }
}
