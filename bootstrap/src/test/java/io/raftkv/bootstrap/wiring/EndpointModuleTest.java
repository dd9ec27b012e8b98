package io.raftkv.bootstrap.wiring;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.adapters.http.options.EdgeOptions;
import io.raftkv.adapters.http.options.HttpOptions;
import io.raftkv.application.port.auth.RateLimiter;
import io.raftkv.bootstrap.config.ConfigOutcome;
import io.raftkv.bootstrap.config.ConfigSource;
import io.raftkv.bootstrap.config.Configuration;
import io.raftkv.bootstrap.config.ConnectionBudget;
import io.raftkv.bootstrap.node.AdvertisedHosts;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class EndpointModuleTest {
  private static Configuration configured(String... arguments) {
    ConfigOutcome outcome = ConfigSource.load(arguments, Map.of(), false, "1");
    return assertInstanceOf(ConfigOutcome.Run.class, outcome).configuration();
  }

  private static HttpOptions options(String... arguments) {
    Configuration configuration = configured(arguments);
    return EndpointModule.httpOptions(
            configuration,
            ConnectionBudget.of(configuration, Long.MAX_VALUE),
            EndpointModule.edge(configuration),
            UnaryOperator.identity(),
            Optional.empty())
        .orElseThrow();
  }

  @ParameterizedTest
  @ValueSource(strings = {":8080", "0.0.0.0:8080", "[::]:8080", "[0:0:0:0:0:0:0:0]:8080"})
  void aServerOnAllInterfacesAdvertisesAHostName(String address) {
    String host = EndpointModule.advertised(configured("--server.http-addr=" + address)).http();
    assertFalse(host.isEmpty());
    assertFalse(host.startsWith("0"), host);
    assertFalse(host.contains("::"), host);
  }

  @ParameterizedTest
  @ValueSource(strings = {"127.0.0.1", "10.0.0.7", "node1.example", "0.example"})
  void aServerAdvertisesTheHostOfItsListenAddress(String host) {
    String http = "--server.http-addr=" + host + ":8080";
    assertEquals(
        new AdvertisedHosts(host, host, host), EndpointModule.advertised(configured(http)));
    assertEquals(
        new AdvertisedHosts(host, "10.0.0.8", host),
        EndpointModule.advertised(configured(http, "--server.grpc-addr=10.0.0.8:9090")));
  }

  @Test
  void aNodeOnAllInterfacesAdvertisesItsRaftHost() {
    String name = "--raft.raft-addr=node1.example:7000";
    assertEquals(
        new AdvertisedHosts("node1.example", "node1.example", "node1.example"),
        EndpointModule.advertised(configured("--raft.enabled", "--tls.peer-enabled=false", name)));
    AdvertisedHosts standalone = EndpointModule.advertised(configured());
    assertEquals(
        standalone,
        EndpointModule.advertised(configured(name)),
        "a standalone server ignores raft.raft_addr");
  }

  @Test
  void aClusterTokenIsRequiredOnlyIfSet() {
    assertTrue(options().clusterTokens().isEmpty());
    assertTrue(options("--raft.cluster-token=").clusterTokens().isEmpty());
    assertTrue(options("--raft.cluster-token=old,s3cret").clusterTokens().accepts("s3cret"));
  }

  @Test
  void proxiesOriginsAndLimitsAreOffByDefault() {
    assertEquals("", options().edge().trustedProxies().toString());
    assertEquals("", options().edge().corsOrigins().toString());
    assertEquals(RateLimiter.NONE, SecurityModule.rateLimiter(configured()));
    EdgeOptions edge =
        options("--server.trusted-proxies=10.0.0.0/8, ::1", "--server.cors-origins=HTTPS://a.b:443")
            .edge();
    assertEquals("10.0.0.0/8,::1/128", edge.trustedProxies().toString());
    assertEquals("https://a.b", edge.corsOrigins().toString());
    RateLimiter limiter =
        SecurityModule.rateLimiter(
            configured("--performance.enable-rate-limit", "--performance.rate-limit=1"));
    assertEquals(0, limiter.admit("a"));
    assertTrue(limiter.admit("a") > 0);
  }

  /** Browsers apply the header to all ports of the host, so TLS alone must not send it. */
  @Test
  void strictTransportIsOffUnlessSet() {
    assertFalse(EndpointModule.edge(configured("--tls.enabled")).strictTransport());
    assertTrue(EndpointModule.edge(configured("--tls.strict-transport")).strictTransport());
  }
}
