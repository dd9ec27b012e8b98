package io.raftkv.bootstrap.doctor;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import io.raftkv.bootstrap.config.Configuration;
import io.raftkv.bootstrap.config.HostPort;
import io.raftkv.bootstrap.config.Settings;
import io.raftkv.bootstrap.tls.NodeTls;
import io.raftkv.bootstrap.tls.TlsException;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/** Finds the running nodes over HTTP. It sends only requests that need no credentials. */
final class HttpRunningNodes implements RunningNodes {
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  /** The mark of a node: only RaftKV has it in its responses. */
  private static final String MARK = "\"service\":\"RaftKV\"";

  private final Configuration settings;
  private final InstantSource clock;
  private final HttpClient client;
  private final HttpClient trustsAll;
  private final String scheme;

  HttpRunningNodes(Configuration configuration, InstantSource clock) {
    this.settings = configuration;
    this.clock = clock;
    this.scheme = configuration.value(Settings.TLS_ENABLED) ? "https" : "http";
    NodeTls tls = tls(configuration, clock);
    this.client = client(tls == null ? null : tls.context());
    this.trustsAll = client(tls == null ? null : tls.trustAllContext());
  }

  private static @Nullable NodeTls tls(Configuration configuration, InstantSource clock) {
    try {
      return configuration.value(Settings.TLS_ENABLED) ? NodeTls.of(configuration, clock) : null;
    } catch (TlsException reportedByCertificatesCheck) {
      return null;
    }
  }

  private static HttpClient client(@Nullable SSLContext context) {
    HttpClient.Builder builder = HttpClient.newBuilder().connectTimeout(TIMEOUT);
    return (context == null ? builder : builder.sslContext(context)).build();
  }

  @Override
  public Optional<Node> here() {
    HostPort own = settings.value(Settings.HTTP_ADDR);
    if (own.port() == 0) {
      return Optional.empty(); // the system chooses the port, so it is unknown
    }
    String host = own.isEveryInterface() ? "localhost" : own.host();
    return probe(trustsAll, URI.create(scheme + "://" + new HostPort(host, own.port()))).join();
  }

  /**
   * Returns the other nodes that answer. The settings hold the members' hosts but not their HTTP
   * ports, so this node's port is tried.
   */
  @Override
  public List<Node> others() {
    Set<URI> addresses = new LinkedHashSet<>();
    settings.value(Settings.JOIN_ADDR).forEach(member -> addresses.add(URI.create(member)));
    int port = settings.value(Settings.HTTP_ADDR).port();
    settings
        .value(Settings.INITIAL_CLUSTER)
        .forEach(
            (name, address) -> {
              if (!name.equals(settings.value(Settings.NODE_ID))) {
                String host = address.substring(0, address.lastIndexOf(':'));
                addresses.add(URI.create(scheme + "://" + host + ":" + port));
              }
            });
    List<CompletableFuture<Optional<Node>>> probes = new ArrayList<>();
    addresses.forEach(uri -> probes.add(probe(client, uri)));
    return probes.stream().map(CompletableFuture::join).flatMap(Optional::stream).toList();
  }

  private CompletableFuture<Optional<Node>> probe(HttpClient by, URI address) {
    Instant sent = clock.instant();
    return by.sendAsync(
            HttpRequest.newBuilder(address.resolve("/")).timeout(TIMEOUT).build(),
            HttpResponse.BodyHandlers.ofString())
        .handle(
            (response, error) ->
                response == null || !response.body().contains(MARK)
                    ? Optional.empty()
                    : response
                        .headers()
                        .firstValue("Date")
                        .map(
                            date ->
                                new Node(
                                    address.getAuthority(),
                                    ahead(date, sent),
                                    alarms(response.body()))));
  }

  /** Returns the codes in the field {@code alarms} of a node's response. */
  static List<String> alarms(String body) {
    List<String> codes = new ArrayList<>();
    try (JsonParser parser = new JsonFactory().createParser(body)) {
      while (parser.nextToken() != null) {
        if ("alarms".equals(parser.currentName()) && parser.hasToken(JsonToken.START_ARRAY)) {
          while (parser.nextToken() == JsonToken.VALUE_STRING) {
            codes.add(parser.getText());
          }
        }
      }
    } catch (IOException notJson) {
      return List.of(); // the other checks say what answers there
    }
    return codes;
  }

  private Duration ahead(String date, Instant sent) {
    Instant between = sent.plus(Duration.between(sent, clock.instant()).dividedBy(2));
    Instant there =
        ZonedDateTime.parse(date, DateTimeFormatter.RFC_1123_DATE_TIME)
            .toInstant()
            .plusMillis(500); // the header has whole seconds only
    return Duration.between(between, there);
  }
}
