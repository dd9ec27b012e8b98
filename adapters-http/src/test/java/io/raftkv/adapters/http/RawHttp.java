package io.raftkv.adapters.http;

import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.locks.LockSupport;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import org.jspecify.annotations.Nullable;

/** An HTTP test client that sends exactly the given bytes, and reads raw responses. */
public final class RawHttp implements AutoCloseable {
  private static final int TIMEOUT_MILLIS = 20_000;

  private final Socket tcp;
  private final Socket socket;
  private final InputStream in;

  /** Connects over TLS with this context, or over plain TCP if the context is null. */
  public RawHttp(InetSocketAddress server, @Nullable SSLContext tls) throws IOException {
    this(server, tls, 0);
  }

  /** Connects with a small receive buffer, so that unread input soon blocks the server. */
  public static RawHttp withSmallWindow(InetSocketAddress server, @Nullable SSLContext tls)
      throws IOException {
    return new RawHttp(server, tls, 4 * 1024);
  }

  private RawHttp(InetSocketAddress server, @Nullable SSLContext tls, int receiveBytes)
      throws IOException {
    tcp = new Socket();
    if (receiveBytes > 0) {
      tcp.setReceiveBufferSize(receiveBytes);
    }
    tcp.connect(server, 5_000);
    tcp.setTcpNoDelay(true); // otherwise a body would wait for the acknowledgement of its head
    tcp.setSoTimeout(TIMEOUT_MILLIS);
    if (tls == null) {
      socket = tcp;
    } else {
      SSLSocket secured =
          (SSLSocket)
              tls.getSocketFactory()
                  .createSocket(tcp, server.getHostString(), server.getPort(), true);
      SSLParameters parameters = secured.getSSLParameters();
      parameters.setEndpointIdentificationAlgorithm("HTTPS");
      secured.setSSLParameters(parameters);
      try {
        secured.startHandshake();
      } catch (IOException e) {
        secured.close();
        throw e;
      }
      socket = secured;
    }
    in = new BufferedInputStream(socket.getInputStream());
  }

  /** A response. The names of its headers are in lower case. */
  public record Response(int status, Map<String, String> headers, Body body) {
    public String text() {
      return new String(body.bytes(), StandardCharsets.UTF_8);
    }

    public @Nullable String header(String name) {
      return headers.get(name.toLowerCase(Locale.ROOT));
    }
  }

  /** The bytes of a body. */
  public static final class Body {
    private final byte[] bytes;

    public Body(byte[] bytes) {
      this.bytes = bytes;
    }

    public byte[] bytes() {
      return bytes;
    }
  }

  /** Sends a request with additional header lines, and returns the response. */
  public Response call(String method, String target, byte[] body, String... headers)
      throws IOException {
    StringBuilder head = new StringBuilder();
    head.append(method).append(' ').append(target).append(" HTTP/1.1\r\nHost: test\r\n");
    for (String header : headers) {
      head.append(header).append("\r\n");
    }
    if (body.length > 0 || method.equals("PUT") || method.equals("POST")) {
      head.append("Content-Length: ").append(body.length).append("\r\n");
    }
    send(head.append("\r\n").toString());
    send(body);
    return read(method.equals("HEAD"));
  }

  public void send(String text) throws IOException {
    send(text.getBytes(StandardCharsets.ISO_8859_1));
  }

  public void send(byte[] bytes) throws IOException {
    OutputStream out = socket.getOutputStream();
    out.write(bytes);
    out.flush();
  }

  /** Returns whether input has arrived, after waiting for it at most this long. */
  public boolean hasInputWithin(Duration wait) throws IOException {
    socket.setSoTimeout(Math.toIntExact(wait.toMillis()));
    in.mark(1);
    try {
      boolean some = in.read() >= 0;
      in.reset();
      return some;
    } catch (SocketTimeoutException _) {
      return false;
    } finally {
      socket.setSoTimeout(TIMEOUT_MILLIS);
    }
  }

  /** Ends sending. Responses can still be read. */
  public void endSending() throws IOException {
    socket.shutdownOutput();
  }

  /** Reads the response 100 (Continue), which asks for the body. */
  public void readContinue() throws IOException {
    String status = line();
    if (!status.equals("HTTP/1.1 100 Continue")) {
      throw new IOException("expected 100 (Continue), not: " + status);
    }
    while (!line().isEmpty()) {
      // skips the headers
    }
  }

  /** Reads a response. The response to a HEAD request has no body. */
  public Response read(boolean toHead) throws IOException {
    String statusLine = line();
    int status = Integer.parseInt(statusLine.substring(9, 12));
    Map<String, String> headers = new TreeMap<>();
    for (String line = line(); !line.isEmpty(); line = line()) {
      int colon = line.indexOf(':');
      headers.put(
          line.substring(0, colon).toLowerCase(Locale.ROOT), line.substring(colon + 1).trim());
    }
    if (status == 100) {
      return read(toHead);
    }
    boolean bodiless = toHead || status == 204 || status == 304;
    int length = bodiless ? 0 : Integer.parseInt(headers.getOrDefault("content-length", "0"));
    byte[] body = in.readNBytes(length);
    if (body.length < length) {
      throw new EOFException("the body ended after " + body.length + " of " + length + " bytes");
    }
    return new Response(status, headers, new Body(body));
  }

  /** Reads the head of a response. */
  public void skipHead() throws IOException {
    String line = line();
    while (!line.isEmpty()) {
      line = line();
    }
  }

  /** Fills the array with the next bytes of a body. */
  public void readBody(byte[] into) throws IOException {
    if (in.readNBytes(into, 0, into.length) < into.length) {
      throw new EOFException("the body ended early");
    }
  }

  /** Waits without reading. */
  public void pause(Duration time) {
    LockSupport.parkNanos(time.toNanos());
  }

  /** Waits for the server, and returns whether it has closed the connection. */
  public boolean closedByServer() throws IOException {
    return in.read() < 0;
  }

  public String line() throws IOException {
    ByteArrayOutputStream line = new ByteArrayOutputStream();
    for (int c = in.read(); c != '\n'; c = in.read()) {
      if (c < 0) {
        throw new EOFException("the connection ended within a response's head");
      }
      if (c != '\r') {
        line.write(c);
      }
    }
    return line.toString(StandardCharsets.UTF_8);
  }

  @Override
  public void close() throws IOException {
    tcp.close(); // first, because closing TLS may wait long for the server's own close message
    socket.close();
  }
}
