package io.raftkv.adapters.raft.rpc;

import io.raftkv.adapters.raft.link.ConnectionSecurity;
import io.raftkv.adapters.raft.options.PeerTls;
import java.net.InetAddress;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.TrustManager;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;
import org.jspecify.annotations.Nullable;

/** The TLS settings of the peers' port and of the calls to other nodes. */
public final class PeerSecurity implements ConnectionSecurity {
  private static final Logger LOG = LogManager.getLogger(PeerSecurity.class);
  private static final long WARN_EVERY_NANOS = Duration.ofSeconds(10).toNanos();

  /** The only version of TLS. All peers run this program, so no older version is needed. */
  private static final String PROTOCOL = "TLSv1.3";

  /**
   * A session timeout that turns off session tickets: the JDK grants none beyond seven days. A
   * resumed session shows no certificate. It would stay valid as long as its tickets, even if the
   * CA of its certificate is no longer trusted. Nodes connect too seldom to gain from tickets.
   */
  private static final Duration NO_TICKETS = Duration.ofDays(8);

  private final boolean byToken;
  private final boolean allowsPlain;
  private final @Nullable InetAddress source;
  private final SSLContext context;
  private final AtomicLong lastWarned = new AtomicLong(System.nanoTime() - WARN_EVERY_NANOS);

  public PeerSecurity(PeerTls tls) {
    source = tls.source();
    allowsPlain = tls.allowsPlain();
    byToken = tls.byToken();

    try {
      context = SSLContext.getInstance(PROTOCOL);
      context.init(new KeyManager[] {tls.keys()}, new TrustManager[] {tls.trust()}, null);
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("every JDK has TLS 1.3", e);
    }
    context.getServerSessionContext().setSessionTimeout((int) NO_TICKETS.toSeconds());
  }

  @Override
  public boolean allowsPlain() {
    return allowsPlain;
  }

  @Override
  public boolean isByToken() {
    return byToken;
  }

  /** Warns of a wrong token now and then. The trust manager reports wrong certificates. */
  @Override
  public void handshakeFailed(String who, SSLException why) {
    long now = System.nanoTime();
    long last = lastWarned.get();
    if (byToken && now - last >= WARN_EVERY_NANOS && lastWarned.compareAndSet(last, now)) {
      LOG.warn(
          "{} does not share this node's raft.cluster_token ({}); give all nodes the same one."
              + " While some run 1.3.0 or have no token, the others need tls.peer_allow_plain=true",
          who,
          why.getMessage());
    }
  }

  private SSLParameters parametersOf(SSLEngine engine) {
    SSLParameters parameters = engine.getSSLParameters();
    parameters.setProtocols(new String[] {PROTOCOL});
    if (byToken) {
      // This also tells a node that has a certificate, too, which of its keys to show.
      parameters.setSignatureSchemes(new String[] {"ed25519"});
    }
    return parameters;
  }

  @Override
  public @Nullable InetAddress source() {
    return source;
  }

  @Override
  public SSLEngine toNode(String host, int port) {
    SSLEngine engine = context.createSSLEngine(host, port);
    engine.setUseClientMode(true);
    SSLParameters parameters = parametersOf(engine);
    parameters.setEndpointIdentificationAlgorithm("HTTPS"); // the certificate names the host
    engine.setSSLParameters(parameters);
    return engine;
  }

  @Override
  public SSLEngine fromNode(InetAddress caller) {
    SSLEngine engine = context.createSSLEngine(caller.getHostAddress(), -1); // for the trust
    engine.setUseClientMode(false);
    SSLParameters parameters = parametersOf(engine);
    parameters.setNeedClientAuth(true);
    engine.setSSLParameters(parameters);
    return engine;
  }
}
