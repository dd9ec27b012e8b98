package io.raftkv.bootstrap.etcd.flags;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.raftkv.bootstrap.config.ConfigException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class DiscoveryServiceTest {
  private static final ObjectMapper JSON = new ObjectMapper();

  private final HttpServer server =
      HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), 0);
  private final List<String> members = new CopyOnWriteArrayList<>();
  private volatile List<String> size = List.of("2");
  private volatile List<String> late = List.of();
  private volatile int nextStatus = 200;

  DiscoveryServiceTest() throws IOException {}

  @BeforeEach
  void start() {
    server.createContext("/v3/", this::serve);
    server.start();
  }

  @AfterEach
  void stop() {
    server.stop(0);
  }

  private void serve(HttpExchange exchange) throws IOException {
    try (exchange) {
      JsonNode request = JSON.readTree(exchange.getRequestBody());
      boolean isAllowed =
          request.path("password").asText().equals("p:w")
              || "login".equals(exchange.getRequestHeaders().getFirst("Authorization"));
      List<String> values =
          List.copyOf(
              text(request, "key").equals("/_etcd/registry/t/_config/size") ? size : members);
      if (request.has("value")) {
        members.add(text(request, "value"));
      } else if (!members.isEmpty()) {
        members.addAll(late);
      }
      exchange.sendResponseHeaders(isAllowed ? nextStatus : 400, 0);
      nextStatus = 200;
      var entries =
          values.stream()
              .map(value -> Map.of("value", value.getBytes(StandardCharsets.UTF_8)))
              .toList();
      JSON.writeValue(exchange.getResponseBody(), Map.of("token", "login", "kvs", entries));
    }
  }

  private static String text(JsonNode request, String field) {
    return new String(
        Base64.getDecoder().decode(request.path(field).asText()), StandardCharsets.UTF_8);
  }

  private String join() throws ConfigException {
    List<String> flags =
        List.of(
            "--discovery-token=t",
            "--discovery-user=u:p:w",
            "--discovery-endpoints=127.0.0.1:" + server.getAddress().getPort());
    return new DiscoveryService(EtcdFlags.of(flags, Map.of())).join("a", List.of("http://a:1"));
  }

  private void assertRefused(String reason) {
    String line = assertThrows(ConfigException.class, this::join).line();
    assertTrue(line.contains(reason), line);
  }

  @Test
  void aMemberWaitsForTheServiceAndForTheOthers() throws ConfigException {
    nextStatus = 503;
    late = List.of("garbage", "b=http://b:1", "c=http://c:1");
    assertEquals("a=http://a:1,b=http://b:1", join());
    assertEquals("a=http://a:1,b=http://b:1", join());
  }

  @Test
  void aFullClusterTakesNoMember() {
    members.addAll(List.of("b=http://b:1", "c=http://c:1"));
    assertRefused("is full");
    assertEquals(2, members.size());
  }

  @Test
  void mistakesAreNamed() {
    members.add("a=http://b:1");
    assertRefused("one name");
    size = List.of();
    assertRefused("/_etcd/registry/t/_config/size");
    nextStatus = 404;
    assertRefused("status 404");
  }
}
