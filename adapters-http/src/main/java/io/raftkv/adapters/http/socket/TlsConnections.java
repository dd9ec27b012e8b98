package io.raftkv.adapters.http.socket;

import io.raftkv.application.admission.ConnectionLimit;
import io.raftkv.application.admission.ServerTls;
import io.undertow.protocols.ssl.UndertowXnioSsl;
import io.undertow.server.HttpHandler;
import io.undertow.server.protocol.http.HttpServerConnection;
import io.undertow.util.Headers;
import java.io.IOException;
import java.net.SocketAddress;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;
import org.jspecify.annotations.Nullable;
import org.xnio.IoUtils;
import org.xnio.OptionMap;
import org.xnio.Options;
import org.xnio.Sequence;
import org.xnio.SslClientAuthMode;
import org.xnio.StreamConnection;
import org.xnio.Xnio;
import org.xnio.XnioExecutor;
import org.xnio.conduits.AbstractStreamSourceConduit;
import org.xnio.conduits.ConduitStreamSourceChannel;
import org.xnio.conduits.StreamSourceConduit;
import org.xnio.ssl.SslConnection;

/**
 * Adds TLS to accepted connections. A client that does not finish the handshake in time is
 * disconnected, since its connection counts against the limit. Thread-safe.
 */
final class TlsConnections {
  /** The type of a connection's first TLS record. No HTTP request begins with this byte. */
  static final byte HANDSHAKE = 22;

  private static final Logger LOG = LogManager.getLogger(TlsConnections.class);

  private final ServerTls tls;
  private final Xnio xnio;
  private final Duration handshakeTimeout;
  private final ParseErrorHandler parseErrors;
  private final OptionMap options;

  /** The open connections that have begun with a proxy's header. */
  private final Set<StreamConnection> proxied = ConcurrentHashMap.newKeySet();

  TlsConnections(
      ServerTls tls, Xnio xnio, Duration handshakeTimeout, ParseErrorHandler parseErrors) {
    this.tls = tls;
    this.xnio = xnio;
    this.handshakeTimeout = handshakeTimeout;
    this.parseErrors = parseErrors;
    OptionMap.Builder suites = OptionMap.builder();
    if (!tls.cipherSuites().isEmpty()) {
      suites.set(Options.SSL_ENABLED_CIPHER_SUITES, Sequence.of(tls.cipherSuites()));
    }
    this.options =
        suites
            .set(Options.SSL_ENABLED_PROTOCOLS, Sequence.of(tls.protocols()))
            .set(
                Options.SSL_CLIENT_AUTH_MODE,
                tls.clientCertificates()
                    ? SslClientAuthMode.REQUIRED
                    : SslClientAuthMode.NOT_REQUESTED)
            .getMap();
  }

  /**
   * Passes on the decrypted form of a TCP connection, or the connection itself if it is plain and
   * may be. Called on the connection's I/O thread.
   */
  void accept(StreamConnection tcp, ConnectionLimit.Slot slot, Consumer<StreamConnection> serve) {
    HttpTlsDetection.begin(
        tcp,
        tls.allowsPlain() ? HttpListener.IDLE_MILLIS : handshakeTimeout.toMillis(),
        found -> {
          boolean isPlain = tls.allowsPlain() && !found.isTls();
          if (isPlain) {
            slot.markPlain();
          }
          StreamConnection served = isPlain ? tcp : wrap(tcp, slot);
          if (found.isProxied()) {
            proxied.add(served);
            tcp.setCloseListener(_ -> proxied.remove(served));
          }
          serve.accept(served);
        });
  }

  /** Returns a handler that first adds the header {@code Via} for a proxy that could not add it. */
  HttpHandler markingProxied(HttpHandler next) {
    return exchange -> {
      if (proxied.contains(((HttpServerConnection) exchange.getConnection()).getChannel())) {
        exchange.getRequestHeaders().add(Headers.VIA, "1.1 proxy");
      }
      next.handleRequest(exchange);
    };
  }

  private StreamConnection wrap(StreamConnection tcp, ConnectionLimit.Slot slot) {
    Handshake handshake = new Handshake(tcp);
    ConduitStreamSourceChannel source = tcp.getSourceChannel();
    source.setConduit(new FirstByte(source.getConduit(), handshake, parseErrors));
    SslConnection connection =
        new UndertowXnioSsl(xnio, options, tls.context().get())
            .wrapExistingConnection(tcp, options, false);
    connection.getHandshakeSetter().set(_ -> handshake.finished());
    tcp.setCloseListener(_ -> handshake.closed());
    handshake.limit(handshakeTimeout);
    slot.setSession(connection::getSslSession);
    return connection;
  }

  /** The state of a connection until its handshake is over. Used by the connection's I/O thread. */
  private static final class Handshake {
    private final StreamConnection tcp;
    private final @Nullable SocketAddress client;
    private XnioExecutor.@Nullable Key limit;
    private boolean over;

    Handshake(StreamConnection tcp) {
      this.tcp = tcp;
      this.client = tcp.getPeerAddress(); // null after the connection is closed
    }

    void limit(Duration time) {
      limit = tcp.getIoThread().executeAfter(this::expired, time.toMillis(), TimeUnit.MILLISECONDS);
    }

    void finished() {
      over = true;
      forgetLimit();
    }

    void closed() {
      if (!over) {
        over = true;
        forgetLimit();
        LOG.debug(
            "{} ended before its TLS handshake did: it may not trust our certificate, or have none"
                + " that we trust",
            client);
      }
    }

    void foundOtherProtocol() {
      if (!over) {
        over = true;
        forgetLimit();
        LOG.debug("{} does not speak TLS, which this port requires; closed", client);
      }
    }

    private void expired() {
      if (!over) {
        over = true;
        LOG.debug("{} did not finish its TLS handshake in time; closed", client);
        IoUtils.safeClose(tcp);
      }
    }

    private void forgetLimit() {
      XnioExecutor.Key key = limit;
      if (key != null) {
        var _ = key.remove();
      }
    }
  }

  /**
   * Detects clients without TLS. Those that speak HTTP are told to use HTTPS; the TLS engine
   * refuses the others.
   */
  private static final class FirstByte extends AbstractStreamSourceConduit<StreamSourceConduit> {
    private final Handshake handshake;
    private final ParseErrorHandler parseErrors;
    private boolean checked;

    FirstByte(StreamSourceConduit next, Handshake handshake, ParseErrorHandler parseErrors) {
      super(next);
      this.handshake = handshake;
      this.parseErrors = parseErrors;
    }

    @Override
    public int read(ByteBuffer target) throws IOException {
      int start = target.position();
      int bytes = next.read(target);
      if (!checked && bytes > 0) {
        checked = true;
        byte first = target.get(start);
        if (first != HANDSHAKE) {
          handshake.foundOtherProtocol();
        }
        if (first >= 'A' && first <= 'Z') { // the start of a method, such as GET
          target.position(start);
          handshake.tcp.getSinkChannel().write(parseErrors.withoutTls(handshake.tcp));
          return -1;
        }
      }
      return bytes;
    }
  }
}
