package io.raftkv.bootstrap.standby;

import io.raftkv.bootstrap.tls.TlsException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.ConnectException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLSocketFactory;
import org.jspecify.annotations.Nullable;

/**
 * The nodes of the other site. Requests stay with one node until it fails. They use {@link
 * HttpURLConnection}, whose timeout also holds within a body. Thread-safe; blocks.
 */
public final class PeerSite {
  /** The code of a {@link #refusal} for missing or insufficient credentials. */
  static final String DENIED = "denied";

  private static final int CONNECT_MILLIS = 3_000;
  private static final int TEXT_BYTES_MAX = 2_048;
  private static final Pattern ERROR =
      Pattern.compile("\\{\"error\":\"(\\P{Cc}*)\",\"code\":\"(\\w+)\"");

  private final List<URI> nodes;
  private final String apiKey;
  private final Supplier<SSLSocketFactory> tls;
  private volatile @Nullable SSLSocketFactory sockets;
  private volatile int current;

  /** Reads the body of a successful response, and closes it or passes it on. */
  interface BodyReader<T> {
    T read(InputStream body) throws IOException;
  }

  /** The error with which a node has responded. */
  private static final class Refused extends IOException {
    private static final long serialVersionUID = 1;
    private final String code;

    Refused(String code, String message) {
      super(message);
      this.code = code;
    }
  }

  /**
   * Creates the client, which connects at its first request.
   *
   * @param apiKey empty for none
   * @param tls reads the TLS files: now, and again after each failure, since they may be renewed
   */
  public PeerSite(List<String> urls, String apiKey, Supplier<SSLSocketFactory> tls) {
    this.nodes = urls.stream().map(URI::create).toList();
    this.apiKey = apiKey;
    this.tls = tls;
    this.sockets = urls.stream().anyMatch(url -> url.startsWith("https:")) ? tls.get() : null;
  }

  PeerSite withoutApiKey() {
    return new PeerSite(nodes.stream().map(URI::toString).toList(), "", tls);
  }

  /**
   * Returns the message of a node that has refused a failed {@link #call} with this code, or null.
   */
  static @Nullable String refusal(IOException failure, String code) {
    for (Throwable ofNode : failure.getSuppressed()) {
      if (ofNode instanceof Refused refused && refused.code.equals(code)) {
        return refused.getMessage();
      }
    }
    return null;
  }

  /**
   * Returns whether a failed {@link #call} has found no such host or no listener, at every node.
   */
  static boolean isAbsent(IOException failure) {
    return Arrays.stream(failure.getSuppressed())
        .allMatch(
            ofNode -> ofNode instanceof ConnectException || ofNode instanceof UnknownHostException);
  }

  /**
   * Sends a request to one node after the other, until one succeeds.
   *
   * @param body the body of a POST; null for a GET
   * @param silence the longest wait for the next bytes of a node
   */
  <T> T call(String target, byte @Nullable [] body, Duration silence, BodyReader<T> reader)
      throws IOException {
    List<String> reasons = new ArrayList<>();
    List<Exception> failures = new ArrayList<>();
    int first = current;
    for (int i = 0; i < nodes.size(); i++) {
      int index = (first + i) % nodes.size();
      URI node = nodes.get(index);
      HttpURLConnection connection =
          (HttpURLConnection) node.resolve(target).toURL().openConnection();
      try {
        T result = reader.read(send(connection, body, silence));
        current = index;
        return result;
      } catch (IOException | TlsException e) {
        connection.disconnect();
        sockets = null;
        reasons.add(
            node + ": " + (e instanceof UnknownHostException ? "unknown host" : e.getMessage()));
        failures.add(e);
      }
    }
    IOException failure = new IOException(String.join("; ", reasons));
    failures.forEach(failure::addSuppressed);
    throw failure;
  }

  private InputStream send(HttpURLConnection connection, byte @Nullable [] body, Duration silence)
      throws IOException {
    if (connection instanceof HttpsURLConnection secure) {
      SSLSocketFactory factory = Objects.requireNonNullElseGet(sockets, tls);
      sockets = factory;
      secure.setSSLSocketFactory(factory);
    }
    connection.setInstanceFollowRedirects(false); // only the named nodes may get the API key
    connection.setConnectTimeout(CONNECT_MILLIS);
    connection.setReadTimeout(Math.toIntExact(silence.toMillis()));
    if (!apiKey.isEmpty()) {
      connection.setRequestProperty("X-API-Key", apiKey);
    }
    if (body != null) {
      connection.setRequestProperty("Content-Type", "application/octet-stream");
      connection.setDoOutput(true);
      try (OutputStream out = connection.getOutputStream()) {
        out.write(body);
      }
    }
    if (connection.getResponseCode() != 200) {
      throw error(connection);
    }
    return connection.getInputStream();
  }

  private static IOException error(HttpURLConnection connection) throws IOException {
    int status = connection.getResponseCode();
    Matcher error =
        ERROR.matcher(
            text(
                Objects.requireNonNullElse(
                    connection.getErrorStream(), InputStream.nullInputStream())));
    if (status == 401 || status == 403) {
      return new Refused(
          DENIED, "status " + status + "; set standby.api_key to an admin's API key");
    }
    return status != 404 && error.lookingAt()
        ? new Refused(error.group(2), error.group(1))
        : new IOException("status " + status + "; is this the HTTP port of a current RaftKV?");
  }

  /** Returns the beginning of a body, and closes the body. */
  static String text(InputStream body) throws IOException {
    try (body) {
      return new String(body.readNBytes(TEXT_BYTES_MAX), StandardCharsets.UTF_8);
    }
  }
}
