package io.raftkv.client.cli.transport;

import io.raftkv.client.cli.io.CliException;
import java.io.IOException;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpConnectTimeoutException;
import java.net.http.HttpTimeoutException;
import java.nio.channels.UnresolvedAddressException;
import java.time.Duration;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLHandshakeException;

/** The messages for failed HTTP requests, and which requests are safe to repeat. */
public final class CallErrors {
  private CallErrors() {}

  /** Returns whether the error occurred before a server could read the request. */
  static boolean isBeforeRequest(IOException error) {
    return error instanceof ConnectException
        || error instanceof HttpConnectTimeoutException
        || error instanceof SSLHandshakeException
        || isFromGrpc(error);
  }

  /** The JDK's message quotes the frame with which a server of gRPC refuses HTTP/1.1. */
  private static boolean isFromGrpc(IOException error) {
    return String.valueOf(error.getMessage()).contains("Unexpected HTTP/1.x request");
  }

  /** Returns the reason why a server sent no response. */
  static String reason(URI server, IOException error, Duration timeout) {
    return switch (error) {
      case ConnectException refused -> unreachable(server, refused);
      case HttpConnectTimeoutException slow -> unreachable(server, slow);
      case SSLHandshakeException tls ->
          "the TLS handshake with "
              + server
              + " failed: "
              + tls.getMessage()
              + "; see --ca-cert and --cert";
      case HttpTimeoutException _ ->
          server + " did not answer within " + timeout.toMillis() + " ms";
      case SSLException tls -> "TLS with " + server + " failed: " + tls.getMessage();
      case IOException other when isFromGrpc(other) ->
          server
              + " is a gRPC port; name the HTTP port (server.http_addr, 8080 by default), or give --protocol grpc";
      default -> connectionLost(server);
    };
  }

  static String proxyFailure(URI server, int status) {
    return "a proxy in front of " + server + " answered with " + status;
  }

  /**
   * Returns the message for a lost connection. With TLS 1.3, the handshake succeeds for the client
   * before the server checks the client's certificate. A rejection can therefore look like a lost
   * connection.
   */
  private static String connectionLost(URI server) {
    String what = "the connection to " + server + " was lost";
    return server.getScheme().equals("https")
        ? what + "; if the server requires a client certificate, see --cert"
        : what;
  }

  private static String unreachable(URI server, IOException error) {
    for (Throwable cause = error; cause != null; cause = cause.getCause()) {
      if (cause instanceof UnresolvedAddressException) {
        return "could not reach " + server + "; no host of that name is known";
      }
    }
    return "could not reach " + server + "; is the server up?";
  }

  /**
   * Returns the exception for a request without a response. The message warns if the request may
   * still have taken effect.
   */
  static CliException noResponse(String method, String target, String what) {
    String doubt = "; the write may or may not have been applied: read before you repeat it";
    if (isRepeatable(method, target)) {
      doubt = "";
    } else if (target.startsWith("/admin/") || target.startsWith("/cluster/")) {
      doubt = "; the server may still carry out the request";
    }
    return new CliException(CliException.UNREACHABLE, what + doubt);
  }

  /**
   * Returns the server's message. If the message explains how a program signs in, the text for
   * users of kvcli replaces that part.
   */
  public static String message(String fromServer) {
    int remedy = fromServer.indexOf("; send ");
    boolean signsIn = fromServer.contains("/auth/login") || fromServer.contains("Access/Login");
    return remedy < 0 || !signsIn
        ? fromServer
        : fromServer.substring(0, remedy)
            + "; log in with: export RAFTKV_TOKEN=$(kvcli login NAME), or set RAFTKV_API_KEY";
  }

  /** Returns whether a request does no harm if two servers carry it out. */
  static boolean isRepeatable(String method, String target) {
    return method.equals("GET")
        || method.equals("HEAD")
        || target.equals("/plan")
        || target.equals("/auth/login")
        || target.equals(CommandChange.TARGET)
        || target.startsWith("/admin/debug")
        || target.startsWith("/leases")
        || target.startsWith("/locks/");
  }
}
