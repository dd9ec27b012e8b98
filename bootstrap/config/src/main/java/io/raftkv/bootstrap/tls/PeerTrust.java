package io.raftkv.bootstrap.tls;

import java.net.InetAddress;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedTrustManager;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;

/**
 * The trust manager for the certificates of peers, which normally must be valid for a server and
 * for a client. The same CA also signs clients' certificates, so its signature alone does not prove
 * a node. Thread-safe.
 */
final class PeerTrust extends EngineTrust {
  private static final Logger LOG = LogManager.getLogger(PeerTrust.class);

  /** JSSE's name for a key of any kind that signs. */
  static final String ANY_KEY = "UNKNOWN";

  private static final String HOST_CHECK = "HTTPS";
  private static final long WARN_EVERY_NANOS = Duration.ofSeconds(10).toNanos();

  private final X509ExtendedTrustManager cas;
  private final boolean needsBothUsages;
  private final CallerAddresses addresses;
  private final MemberCertificates members;
  private final Revocations revocations;
  private final AtomicLong lastWarned = new AtomicLong(System.nanoTime() - WARN_EVERY_NANOS);

  /**
   * Creates the trust manager, with CAs that may be replaced later.
   *
   * @param needsBothUsages false if nodes call with other certificates than they serve with
   */
  PeerTrust(
      X509ExtendedTrustManager cas,
      boolean needsBothUsages,
      CallerAddresses addresses,
      MemberCertificates members,
      Revocations revocations) {
    this.revocations = revocations;
    this.cas = cas;
    this.needsBothUsages = needsBothUsages;
    this.addresses = addresses;
    this.members = members;
  }

  private interface Check {
    void run() throws CertificateException;
  }

  private void checked(String who, X509Certificate[] chain, Check check)
      throws CertificateException {
    try {
      check.run();
    } catch (CertificateException e) {
      long now = System.nanoTime();
      long last = lastWarned.get();
      // Nodes retry all the time, and unauthenticated callers may too: an occasional line is
      // enough.
      if (now - last >= WARN_EVERY_NANOS && lastWarned.compareAndSet(last, now)) {
        LOG.warn(
            "refused {} with the certificate {}: {}; a node's certificate must be signed by"
                + " tls.ca_file, name the host of its raft.raft_addr, and be for servers and"
                + " clients, unless all nodes have tls.peer_client_cert_file",
            who,
            chain.length == 0 ? "(none)" : chain[0].getSubjectX500Principal(),
            e.getMessage());
      }
      throw e;
    }
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
      throws CertificateException {

    checked(
        "a caller at the peers' port",
        chain,
        () -> {
          cas.checkClientTrusted(chain, authType, engine);
          if (needsBothUsages) {
            cas.checkServerTrusted(chain, ANY_KEY);
          }
          members.check(chain[0], engine.getHandshakeSession());
          if (addresses.areChecked()) {
            addresses.check(chain[0], InetAddress.ofLiteral(engine.getPeerHost()));
          }
        });
    revocations.addPeer(engine);
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
      throws CertificateException {
    if (!HOST_CHECK.equals(engine.getSSLParameters().getEndpointIdentificationAlgorithm())) {
      throw new CertificateException("a caller of a peer must check its host");
    }
    checked(
        "the peer at " + engine.getPeerHost() + ":" + engine.getPeerPort(),
        chain,
        () -> {
          cas.checkServerTrusted(chain, authType, engine);
          if (needsBothUsages) {
            cas.checkClientTrusted(chain, ANY_KEY);
          }
        });
    revocations.addPeer(engine);
  }

  @Override
  public X509Certificate[] getAcceptedIssuers() {
    return cas.getAcceptedIssuers();
  }
}
