package io.raftkv.operator.scenarios;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.raftkv.operator.rig.Await;
import io.raftkv.operator.rig.Rig;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import javax.net.ssl.SNIHostName;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.TrustManagerFactory;

/** A client of the HTTP API that connects through a Service. Not thread-safe. */
final class StoreClient implements AutoCloseable {
  static final ObjectMapper JSON = new ObjectMapper();
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  private final HttpClient.Builder builder =
      HttpClient.newBuilder()
          .version(HttpClient.Version.HTTP_1_1)
          .proxy(HttpClient.Builder.NO_PROXY)
          .connectTimeout(TIMEOUT);
  private final String base;
  private final String credential;
  private HttpClient http;

  /**
   * Creates a client of a URL such as https://NAME.NAMESPACE.svc:8080.
   *
   * @param cas the trusted certificates as PEM, or an empty text without TLS
   * @param credential an API key, a token, or an empty text
   */
  StoreClient(Rig rig, String url, String cas, String credential) {
    URI uri = URI.create(url);
    String[] names = uri.getHost().split("\\.", -1);
    base = uri.getScheme() + "://" + rig.serviceAddress(names[1], names[0]) + ":" + uri.getPort();
    this.credential = credential;
    if (!cas.isEmpty()) {
      // This process cannot resolve the Service's name. The certificate is checked against it here.
      SSLParameters parameters = new SSLParameters();
      parameters.setServerNames(List.of(new SNIHostName(uri.getHost())));
      builder.sslContext(trust(cas)).sslParameters(parameters);
    }
    http = builder.build();
  }

  /** Returns a client with nothing but the entries of a user's secret. */
  static StoreClient ofUser(Rig rig, Map<String, String> secret) {
    return new StoreClient(
        rig,
        Objects.requireNonNull(secret.get("url"), "url"),
        secret.getOrDefault("ca.crt", ""),
        Objects.requireNonNull(secret.get("api_key"), "api_key"));
  }

  static List<Certificate> certificates(String pem) {
    try {
      return List.copyOf(
          CertificateFactory.getInstance("X.509")
              .generateCertificates(new ByteArrayInputStream(pem.getBytes(UTF_8))));
    } catch (GeneralSecurityException e) {
      throw new IllegalArgumentException(e);
    }
  }

  private static SSLContext trust(String cas) {
    try {
      KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
      store.load(null, null);
      for (Certificate certificate : certificates(cas)) {
        store.setCertificateEntry("authority" + store.size(), certificate);
      }
      TrustManagerFactory managers = TrustManagerFactory.getInstance("PKIX");
      managers.init(store);
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(null, managers.getTrustManagers(), null);
      return context;
    } catch (GeneralSecurityException | IOException e) {
      throw new IllegalArgumentException(e);
    }
  }

  /** Sends one request. The headers are names and values in turn. */
  HttpResponse<String> send(String method, String path, String body, String... headers)
      throws IOException {
    HttpRequest.Builder request =
        HttpRequest.newBuilder(URI.create(base + path))
            .timeout(TIMEOUT)
            .method(method, HttpRequest.BodyPublishers.ofString(body));
    if (headers.length > 0) {
      request.headers(headers);
    }
    if (!credential.isEmpty()) {
      request.header("Authorization", "Bearer " + credential);
    }
    try {
      return http.send(request.build(), HttpResponse.BodyHandlers.ofString());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted", e);
    }
  }

  /** Repeats a request until a node answers with another status than 503. */
  HttpResponse<String> sendUntilAvailable(String method, String path, String body) {
    return Await.value(
        Rig.TIMEOUT,
        "an answer to " + method + " " + path,
        () -> {
          HttpResponse<String> response = send(method, path, body);
          if (response.statusCode() == 503) {
            reconnect();
            throw new IOException(response.body());
          }
          return response;
        });
  }

  /** Returns the JSON of a successful response. */
  JsonNode json(String method, String path, String body) throws IOException {
    HttpResponse<String> response = sendUntilAvailable(method, path, body);
    if (response.statusCode() >= 300) {
      throw new IOException(path + ": " + response.statusCode() + " " + response.body());
    }
    return JSON.readTree(response.body());
  }

  /** Returns the names of the cluster's members, sorted. */
  List<String> members() throws IOException {
    JsonNode nodes = json("GET", "/cluster/nodes", "").path("nodes");
    return nodes.valueStream().map(node -> node.path("id").asText()).sorted().toList();
  }

  /** Returns the name of the leader, once there is one. */
  String leader() {
    return Await.value(
        Rig.TIMEOUT,
        "a leader",
        () ->
            json("GET", "/cluster/nodes", "")
                .path("nodes")
                .valueStream()
                .filter(node -> node.path("state").asText().equalsIgnoreCase("leader"))
                .map(node -> node.path("id").asText())
                .findFirst()
                .orElse(null));
  }

  /** Closes the connection, so that the Service chooses a node anew. */
  void reconnect() {
    http.shutdownNow();
    http = builder.build();
  }

  @Override
  public void close() {
    http.shutdownNow();
  }
}
