package io.raftkv.bootstrap.doctor;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.bootstrap.config.Configuration;
import io.raftkv.bootstrap.config.HostPort;
import io.raftkv.bootstrap.config.PeerUrl;
import io.raftkv.bootstrap.config.Settings;
import io.raftkv.bootstrap.http.MemberSettingsQuery;
import io.raftkv.bootstrap.http.NodeRequest;
import io.raftkv.bootstrap.http.NodeResponse;
import io.raftkv.bootstrap.tls.NodeTls;
import io.raftkv.trust.TlsException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import javax.net.ssl.SSLSocketFactory;
import org.jspecify.annotations.Nullable;

/** Finds the running nodes over HTTP. Only the request for their settings has credentials. */
final class HttpRunningNodes implements RunningNodes {
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  private final Configuration settings;
  private final InstantSource clock;
  private final @Nullable SSLSocketFactory sockets;
  private final @Nullable SSLSocketFactory trustsAll;
  private final String scheme;

  HttpRunningNodes(Configuration configuration, InstantSource clock) {
    this.settings = configuration;
    this.clock = clock;
    this.scheme = configuration.value(Settings.TLS_ENABLED) ? "https" : "http";
    NodeTls tls = tls(configuration, clock);
    this.sockets = tls == null ? null : tls.context().getSocketFactory();
    this.trustsAll = tls == null ? null : tls.trustAllContext().getSocketFactory();
  }

  private static @Nullable NodeTls tls(Configuration configuration, InstantSource clock) {
    try {
      return configuration.value(Settings.TLS_ENABLED) ? NodeTls.of(configuration, clock) : null;
    } catch (TlsException reportedByCertificatesCheck) {
      return null;
    }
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
   * ports, so this node's port is tried. On this node's host, that would be the node itself.
   */
  @Override
  public List<Node> others() {
    Set<URI> addresses = new LinkedHashSet<>();
    settings.value(Settings.JOIN_ADDR).stream()
        .filter(member -> !PeerUrl.isValid(member))
        .forEach(member -> addresses.add(URI.create(member)));
    int port = settings.value(Settings.HTTP_ADDR).port();
    Map<String, String> members = settings.value(Settings.INITIAL_CLUSTER);
    String ownHost = hostOf(members.getOrDefault(settings.value(Settings.NODE_ID), ":"));
    members.values().stream()
        .map(HttpRunningNodes::hostOf)
        .filter(host -> !host.equals(ownHost))
        .forEach(host -> addresses.add(URI.create(scheme + "://" + host + ":" + port)));
    addresses.removeIf(this::isOwn); // all nodes may have the same list of members to join
    List<CompletableFuture<Optional<Node>>> probes = new ArrayList<>();
    addresses.forEach(uri -> probes.add(probe(sockets, uri)));
    return probes.stream().map(CompletableFuture::join).flatMap(Optional::stream).toList();
  }

  /** Sends {@code auth.admin_key}, but only to a node whose certificate is valid, if it has TLS. */
  @Override
  public Map<String, Map<String, String>> settings() {
    if (scheme.equals("https") && sockets == null) {
      return Map.of();
    }
    return Stream.concat(others().stream(), here().stream())
        .map(node -> URI.create(scheme + "://" + node.address()))
        .map(
            node ->
                MemberSettingsQuery.send(node, sockets, settings.value(Settings.ADMIN_KEY))
                    .exceptionally(_ -> Map.of())
                    .join())
        .filter(members -> !members.isEmpty())
        .findFirst()
        .orElse(Map.of());
  }

  /** Returns whether this node listens at the address. */
  private boolean isOwn(URI address) {
    HostPort own = settings.value(Settings.HTTP_ADDR);
    try {
      int port = address.getPort() < 0 ? address.toURL().getDefaultPort() : address.getPort();
      if (port != own.port()) {
        return false;
      }
      InetAddress host = InetAddress.getByName(address.toURL().getHost());
      if (host.isAnyLocalAddress()) {
        return true; // a connection to 0.0.0.0 goes to this machine
      }
      return own.isEveryInterface()
          ? host.isLoopbackAddress() || NetworkInterface.getByInetAddress(host) != null
          : host.equals(InetAddress.getByName(own.host()));
    } catch (IOException unknownHost) {
      return false; // the request to it fails, too
    }
  }

  private static String hostOf(String address) {
    return address.substring(0, address.lastIndexOf(':'));
  }

  private CompletableFuture<Optional<Node>> probe(@Nullable SSLSocketFactory tls, URI address) {
    Instant sent = clock.instant();
    return new NodeRequest(address.resolve("/"), tls, TIMEOUT, TIMEOUT)
        .sendAsync(response -> node(address, response, sent))
        .exceptionally(_ -> Optional.empty());
  }

  private Optional<Node> node(URI address, NodeResponse response, Instant sent) throws IOException {
    Instant between = sent.plus(Duration.between(sent, clock.instant()).dividedBy(2));
    Instant there = Instant.ofEpochMilli(response.dateMillis() + 500); // it has whole seconds only
    JsonNode fields = response.fields("service", "alarms", "code");
    boolean isNode =
        fields.path("service").asText().equals("RaftKV")
            || fields.path("code").asText().equals("local_only");
    if (response.dateMillis() == 0 || !isNode) {
      return Optional.empty();
    }
    List<String> alarms = fields.path("alarms").valueStream().map(JsonNode::asText).toList();
    return Optional.of(new Node(address.getAuthority(), Duration.between(between, there), alarms));
  }
}
