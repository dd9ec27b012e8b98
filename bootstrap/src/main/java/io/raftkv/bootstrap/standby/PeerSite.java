package io.raftkv.bootstrap.standby;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.bootstrap.http.NodeRequest;
import io.raftkv.bootstrap.http.NodeResponse;
import io.raftkv.trust.TlsException;
import java.io.IOException;
import java.net.ConnectException;
import java.net.URI;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import javax.net.ssl.SSLSocketFactory;
import org.jspecify.annotations.Nullable;

/** The nodes of the other site. Requests stay with one node until it fails. Thread-safe; blocks. */
public final class PeerSite {
  /** The code of a {@link #refusal} for missing or insufficient credentials. */
  static final String DENIED = "denied";

  private static final Duration CONNECT = Duration.ofSeconds(3);

  private final List<URI> nodes;
  private final Map<String, String> credentials;
  private final Supplier<SSLSocketFactory> tls;
  private volatile @Nullable SSLSocketFactory sockets;
  private volatile int current;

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
   * @param credentials the values of the headers that identify this site; empty texts are not sent
   * @param tls reads the TLS files: now, and again after each failure, since they may be renewed
   */
  public PeerSite(
      List<String> urls, Map<String, String> credentials, Supplier<SSLSocketFactory> tls) {
    this.nodes = urls.stream().map(URI::create).toList();
    this.credentials = Map.copyOf(credentials);
    this.tls = tls;
    this.sockets = urls.stream().anyMatch(url -> url.startsWith("https:")) ? tls.get() : null;
  }

  PeerSite withoutCredentials() {
    return new PeerSite(nodes.stream().map(URI::toString).toList(), Map.of(), tls);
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
  <T> T call(String target, byte @Nullable [] body, Duration silence, NodeRequest.Reader<T> reader)
      throws IOException {
    List<String> reasons = new ArrayList<>();
    List<Exception> failures = new ArrayList<>();
    int first = current;
    for (int i = 0; i < nodes.size(); i++) {
      int index = (first + i) % nodes.size();
      URI node = nodes.get(index);
      try {
        NodeRequest request =
            new NodeRequest(node.resolve(target), sockets(node), CONNECT, silence)
                .header("X-Raft-Labels", "true"); // without it, 1.3.0 leaves the labels out
        for (Map.Entry<String, String> credential : credentials.entrySet()) {
          request = request.header(credential.getKey(), credential.getValue());
        }
        T result =
            (body == null ? request : request.post(body))
                .send(response -> reader.read(successful(response)));
        current = index;
        return result;
      } catch (IOException | TlsException e) {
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

  private @Nullable SSLSocketFactory sockets(URI node) {
    if (!"https".equals(node.getScheme())) {
      return null;
    }
    SSLSocketFactory factory = Objects.requireNonNullElseGet(sockets, tls);
    sockets = factory;
    return factory;
  }

  private static NodeResponse successful(NodeResponse response) throws IOException {
    int status = response.status();
    if (status == 200) {
      return response;
    }
    JsonNode error = response.fields("error", "code");
    if (status == 401 || status == 403) {
      throw new Refused(
          DENIED,
          "status "
              + status
              + "; give both sites the same standby.token, or a valid standby.api_key, and restart their nodes");
    }
    if (status == 404 || !error.path("error").isTextual() || !error.path("code").isTextual()) {
      throw new IOException("status " + status + "; is this the HTTP port of a current RaftKV?");
    }
    throw new Refused(
        error.path("code").asText(), error.path("error").asText().replaceAll("\\p{Cc}", " "));
  }
}
