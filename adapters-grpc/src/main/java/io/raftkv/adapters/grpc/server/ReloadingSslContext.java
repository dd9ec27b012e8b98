package io.raftkv.adapters.grpc.server;

import io.grpc.netty.shaded.io.netty.buffer.ByteBufAllocator;
import io.grpc.netty.shaded.io.netty.handler.ssl.ApplicationProtocolConfig;
import io.grpc.netty.shaded.io.netty.handler.ssl.ApplicationProtocolNegotiator;
import io.grpc.netty.shaded.io.netty.handler.ssl.ClientAuth;
import io.grpc.netty.shaded.io.netty.handler.ssl.IdentityCipherSuiteFilter;
import io.grpc.netty.shaded.io.netty.handler.ssl.JdkSslContext;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContext;
import io.raftkv.application.admission.ServerTls;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSessionContext;
import org.jspecify.annotations.Nullable;

/**
 * An SSL context for Netty that takes the current context for each new connection. So no
 * certificate and no session is used after its files have changed. Thread-safe.
 */
public final class ReloadingSslContext extends SslContext {
  private final ServerTls tls;
  private final ApplicationProtocolConfig protocols;
  private final AtomicReference<Known> known = new AtomicReference<>();

  /** The latest context, and the same context for Netty. */
  private record Known(SSLContext context, JdkSslContext netty) {}

  public ReloadingSslContext(ServerTls tls) {
    this(tls, "h2");
  }

  /**
   * Creates a context for servers.
   *
   * @param protocols the protocols by their names in ALPN. The first one that a client knows is
   *     chosen
   */
  public ReloadingSslContext(ServerTls tls, String... protocols) {
    this.tls = tls;
    this.protocols =
        new ApplicationProtocolConfig(
            ApplicationProtocolConfig.Protocol.ALPN,
            ApplicationProtocolConfig.SelectorFailureBehavior.NO_ADVERTISE,
            ApplicationProtocolConfig.SelectedListenerFailureBehavior.ACCEPT,
            protocols);
    known.set(known(tls.context().get()));
  }

  private Known known(SSLContext context) {
    return new Known(
        context,
        new JdkSslContext(
            context,
            false,
            tls.cipherSuites().isEmpty() ? null : tls.cipherSuites(),
            IdentityCipherSuiteFilter.INSTANCE_DEFAULTING_TO_SUPPORTED_CIPHERS,
            protocols,
            tls.clientCertificates() ? ClientAuth.REQUIRE : ClientAuth.NONE,
            tls.protocols().toArray(String[]::new),
            false));
  }

  private JdkSslContext current() {
    SSLContext now = tls.context().get();
    Known last = known.get();
    if (!last.context().equals(now)) {
      last = known(now);
      known.set(last);
    }
    return last.netty();
  }

  @Override
  public boolean isClient() {
    return false;
  }

  @Override
  public List<String> cipherSuites() {
    return current().cipherSuites();
  }

  @Override
  @SuppressWarnings("deprecation") // Netty has no alternative
  public ApplicationProtocolNegotiator applicationProtocolNegotiator() {
    return current().applicationProtocolNegotiator();
  }

  @Override
  public SSLEngine newEngine(ByteBufAllocator allocator) {
    return current().newEngine(allocator);
  }

  @Override
  public SSLEngine newEngine(ByteBufAllocator allocator, @Nullable String host, int port) {
    return current().newEngine(allocator, host, port);
  }

  @Override
  public SSLSessionContext sessionContext() {
    return current().sessionContext();
  }
}
