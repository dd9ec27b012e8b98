package io.raftkv.adapters.http.routes;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.raftkv.adapters.http.LockedTestCase;
import io.raftkv.adapters.http.RawHttp;
import io.raftkv.adapters.http.ServedStore;
import io.raftkv.adapters.http.call.Route;
import io.raftkv.adapters.http.call.Rule;
import io.raftkv.adapters.http.routes.watch.WatchRoute;
import io.raftkv.application.api.admin.Cluster;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.URI;
import java.net.URLConnection;
import java.nio.charset.StandardCharsets;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** Checks that {@code openapi.json} describes the routes and their responses. */
final class OpenApiTest extends LockedTestCase {
  private JsonNode document() throws IOException {
    return json(get("/openapi.json"));
  }

  /** Returns the summary of each operation, and whether it is public. */
  private static Map<String, String> documented(JsonNode document) {
    Map<String, String> operations = new TreeMap<>();
    for (var path : document.path("paths").properties()) {
      for (var method : path.getValue().properties()) {
        if (!method.getKey().equals("parameters")) {
          boolean isPublic = method.getValue().path("security").isArray();
          operations.put(
              method.getKey().toUpperCase(Locale.ROOT) + " " + path.getKey(),
              method.getValue().path("summary").asText() + (isPublic ? ", for anybody" : ""));
        }
      }
    }
    return operations;
  }

  @Test
  void documentHasEveryRoute() throws IOException {
    Map<String, String> routes = new TreeMap<>();
    for (Route route : server.routes().all()) {
      route
          .entries()
          .forEach(
              (method, entry) ->
                  routes.put(
                      method + " " + route.template(),
                      entry.purpose() + (isPublic(entry.rule()) ? ", for anybody" : "")));
    }
    assertEquals(lines(routes), lines(documented(document())));
  }

  /** A parameter that is not documented cannot be found; one without code would be refused. */
  @Test
  void documentHasTheParametersOfEveryRoute() throws IOException {
    JsonNode document = document();
    Map<String, String> routes = new TreeMap<>();
    Map<String, String> documented = new TreeMap<>();
    for (Route route : server.routes().all()) {
      route
          .entries()
          .forEach(
              (method, entry) -> {
                String name = method + " " + route.template();
                TreeSet<String> parameters = new TreeSet<>(entry.parameters());
                parameters.remove(WatchRoute.LAST_EVENT_PARAMETER);
                routes.put(name, parameters.toString());
                documented.put(
                    name,
                    parameters(
                            document,
                            document
                                .path("paths")
                                .path(route.template())
                                .path(method.toString().toLowerCase(Locale.ROOT)))
                        .toString());
              });
    }
    assertEquals(lines(routes), lines(documented));
  }

  /** Returns the names of the operation's query parameters. */
  private static Set<String> parameters(JsonNode document, JsonNode operation) {
    TreeSet<String> names = new TreeSet<>();
    for (JsonNode parameter : operation.path("parameters")) {
      JsonNode found =
          parameter.has("$ref")
              ? document.at(parameter.path("$ref").asText().substring(1))
              : parameter;
      if (found.path("in").asText().equals("query")) {
        names.add(found.path("name").asText());
      }
    }
    return names;
  }

  private static String lines(Map<String, String> operations) {
    return operations.entrySet().stream().map(String::valueOf).collect(Collectors.joining("\n"));
  }

  /** Metrics are public by default. In this test's server they need credentials. */
  private static boolean isPublic(Rule rule) {
    return rule == Rule.PUBLIC || rule == Rule.READ_METRICS;
  }

  @Test
  void everyComponentIsUsedAndEveryReferenceExists() throws IOException {
    JsonNode document = document();
    TreeSet<String> used = new TreeSet<>();
    references(document, used);
    TreeSet<String> there = new TreeSet<>();
    for (var kind : document.path("components").properties()) {
      if (!kind.getKey().equals("securitySchemes")) {
        kind.getValue()
            .fieldNames()
            .forEachRemaining(name -> there.add("#/components/" + kind.getKey() + "/" + name));
      }
    }
    assertEquals(there, used);
  }

  private static void references(JsonNode node, Set<String> found) {
    if (node.path("$ref").isTextual()) {
      found.add(node.path("$ref").asText());
    }
    node.forEach(child -> references(child, found));
  }

  /**
   * Generators of clients send no body that has no schema, and some of them end at the first {@code
   * const}, which a list of one value replaces. Without a discriminator, TypeScript's clients take
   * the first alternative for any value, and send a put without its value. Python's clients read
   * the body of a refusal only if its status is documented.
   */
  @Test
  void documentSuitsGeneratorsOfClients() throws IOException {
    JsonNode document = document();
    assertTrue(document.findValues("const").isEmpty());
    for (JsonNode content : document.findValues("content")) {
      for (var type : content.properties()) {
        assertTrue(type.getValue().path("schema").isObject(), type + " has no schema");
      }
    }
    assertEquals(
        "{\"type\":\"string\",\"format\":\"binary\"}",
        document
            .at("/paths/~1keys~1{key}/put/requestBody/content/application~1octet-stream/schema")
            .toString());
    for (JsonNode choice : document.findParents("oneOf")) {
      assertEquals(
          choice.path("oneOf").findValuesAsText("$ref"),
          choice.path("discriminator").path("mapping").valueStream().map(JsonNode::asText).toList(),
          choice.toString());
    }
    for (JsonNode responses : document.path("paths").findValues("responses")) {
      if (responses.has("default")) {
        assertEquals(responses.path("default"), responses.path("4XX"), responses.toString());
        assertEquals(responses.path("default"), responses.path("5XX"), responses.toString());
      }
    }
  }

  private static Cluster.Member leaderWithCondition() {
    return new Cluster.Member(
        "n1", "", true, "leader", null, "1", 42, 41, 1, null, ServedStore.CONDITION, Map.of());
  }

  /** Real responses have only documented fields, and have all required ones. */
  @Test
  void responsesMatchTheirSchemas() throws IOException {
    JsonNode document = document();
    String lease = "{\"ttl\":\"1h\",\"id\":\"ab\"}";
    assertEquals(201, send("POST", "/leases", lease, AS_ADMIN).status());
    assertEquals(201, put("/keys/k?ttl=1h&lease=ab", "v", AS_ADMIN).status());
    assertEquals(200, send("POST", "/locks/l", "{\"lease\":\"ab\"}", AS_ADMIN).status());
    server.condition = ServedStore.CONDITION;
    server.cluster.members = List.of(leaderWithCondition());
    for (String path :
        new String[] {
          "/",
          "/health",
          "/ready",
          "/stats",
          "/keys",
          "/keys/{key}/ttl",
          "/keys/{key}/version",
          "/changes",
          "/time",
          "/usage",
          "/locks",
          "/leases",
          "/leases/{id}",
          "/cluster/nodes",
          "/cluster/leader",
          "/cluster/leadership",
          "/auth/me",
          "/auth/users",
          "/auth/api-keys"
        }) {
      String target =
          path.equals("/keys")
              ? "/keys?values=true&value_encoding=text&count=true&revision=1&delimiter=/"
              : path.replace("{key}", "k").replace("{id}", "ab");
      RawHttp.Response response = get(target, AS_ADMIN);
      assertEquals(200, response.status(), path);
      JsonNode schema =
          document
              .path("paths")
              .path(path)
              .path("get")
              .path("responses")
              .path("200")
              .path("content")
              .path("application/json")
              .path("schema");
      assertTrue(schema.isObject(), path);
      check(document, path, schema, json(response));
    }
  }

  @Test
  void eventsMatchTheirSchemas() throws IOException {
    JsonNode document = document();
    assertEquals(201, put("/keys/k", "old", AS_ADMIN).status());
    assertEquals(201, put("/keys/k?ttl=1h", "new", AS_ADMIN).status());
    URI watch =
        URI.create(
            "http://127.0.0.1:"
                + server.endpoint.address().getPort()
                + "/watch?previous=true&start_revision=1");
    URLConnection connection = watch.toURL().openConnection();
    connection.setRequestProperty("X-API-Key", ADMIN_KEY);
    try (var lines =
        new BufferedReader(
            new InputStreamReader(connection.getInputStream(), StandardCharsets.UTF_8))) {
      Iterator<String> data = lines.lines().filter(line -> line.startsWith("data: ")).iterator();
      for (String name : List.of("WatchPosition", "WatchChange", "WatchChange", "WatchError")) {
        if (name.equals("WatchError")) {
          server.stopWatches();
        }
        JsonNode schema = document.at("/components/schemas/" + name);
        assertTrue(schema.has("required"), name);
        check(document, name, schema, new ObjectMapper().readTree(data.next().substring(6)));
      }
    }
  }

  private static void check(JsonNode document, String where, JsonNode schema, JsonNode actual) {
    JsonNode found = schema;
    if (schema.has("$ref")) {
      found = document.at(schema.path("$ref").asText().substring(1));
    }
    if (actual.isArray()) {
      for (JsonNode element : actual) {
        check(document, where + "[]", found.path("items"), element);
      }
    }
    if (actual.isObject() && found.has("properties")) {
      for (JsonNode name : found.path("required")) {
        assertTrue(actual.has(name.asText()), where + " lacks " + name);
      }
      for (var field : actual.properties()) {
        JsonNode of = found.path("properties").path(field.getKey());
        assertTrue(of.isObject(), where + " has " + field.getKey() + ", which is not documented");
        check(document, where + "." + field.getKey(), of, field.getValue());
      }
    }
  }
}
