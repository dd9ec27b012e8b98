package io.raftkv.operator;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.fabric8.kubernetes.client.Config;
import io.fabric8.kubernetes.client.ConfigBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientBuilder;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;

final class AccessTest {
  /** Responds as an API server at which the operator has rights only in the namespace db. */
  private static void respond(HttpExchange exchange) throws IOException {
    boolean allowed = exchange.getRequestURI().getPath().contains("/namespaces/db/");
    byte[] body =
        (allowed ? "{\"items\":[]}" : "{\"kind\":\"Status\",\"apiVersion\":\"v1\",\"code\":403}")
            .getBytes(StandardCharsets.UTF_8);
    try (exchange) {
      exchange.sendResponseHeaders(allowed ? 200 : 403, body.length);
      exchange.getResponseBody().write(body);
    }
  }

  @Test
  void theOperatorStartsAsLongAsOneNamespaceAdmitsIt() throws IOException {
    HttpServer server =
        HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), 0);
    server.createContext("/", AccessTest::respond);
    server.start();
    Config config =
        new ConfigBuilder(Config.empty())
            .withMasterUrl("http://127.0.0.1:" + server.getAddress().getPort())
            .build();
    try (KubernetesClient client = new KubernetesClientBuilder().withConfig(config).build()) {
      Access partial = new Access(List.of("gone"), null);
      assertEquals(partial, Access.check(client, List.of("gone", "db")));
      assertEquals(partial, Access.check(client, List.of("db", "gone")));
      for (List<String> namespaces : List.of(List.of("gone"), List.<String>of())) {
        String unavailableReason =
            String.valueOf(Access.check(client, namespaces).unavailableReason());
        assertTrue(
            unavailableReason.startsWith("Kubernetes refuses the operator"), unavailableReason);
      }
    } finally {
      server.stop(0);
    }
  }
}
