package io.raftkv.bootstrap.doctor;

import io.raftkv.trust.CaTrust;
import io.raftkv.trust.TlsContexts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import org.jspecify.annotations.Nullable;

/**
 * A TLS handshake of this process with itself, on loopback. It shows whether a client that trusts
 * the certificate accepts it for a host.
 */
final class LoopbackHandshake {
  private static final int TIMEOUT_MILLIS = (int) Duration.ofSeconds(5).toMillis();

  private LoopbackHandshake() {}

  /** Returns why a client of the host refuses the server's certificate; null if it does not. */
  static @Nullable String refusal(SSLContext server, X509Certificate own, String host) {
    try (ServerSocket listening = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      listening.setSoTimeout(TIMEOUT_MILLIS);
      var _ = CompletableFuture.runAsync(() -> serve(listening, server)); // ends with the socket
      try (Socket plain = new Socket(InetAddress.getLoopbackAddress(), listening.getLocalPort());
          SSLSocket client =
              (SSLSocket)
                  trusting(own)
                      .getSocketFactory()
                      .createSocket(plain, host, listening.getLocalPort(), true)) {
        client.setSoTimeout(TIMEOUT_MILLIS);
        SSLParameters parameters = client.getSSLParameters();
        parameters.setEndpointIdentificationAlgorithm("HTTPS");
        client.setSSLParameters(parameters);
        client.startHandshake();
        return null;
      }
    } catch (IOException e) {
      return e.getMessage();
    }
  }

  private static void serve(ServerSocket listening, SSLContext context) {
    try (Socket accepted = listening.accept();
        SSLSocket server =
            (SSLSocket) context.getSocketFactory().createSocket(accepted, null, true)) {
      server.setSoTimeout(TIMEOUT_MILLIS);
      server.startHandshake();
    } catch (IOException e) {
      return; // the client reports the reason
    }
  }

  private static SSLContext trusting(X509Certificate own) {
    return TlsContexts.of(null, new TrustManager[] {CaTrust.of(List.of(own))});
  }
}
