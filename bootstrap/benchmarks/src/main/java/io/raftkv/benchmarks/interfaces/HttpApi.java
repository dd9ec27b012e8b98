package io.raftkv.benchmarks.interfaces;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** The HTTP API, through the JDK's client. */
final class HttpApi implements Api {
  private static final ObjectMapper JSON = new ObjectMapper();

  private final HttpClient http =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).executor(Runnable::run).build();
  private final URI server;

  HttpApi(URI server) {
    this.server = server;
  }

  @Override
  public String name() {
    return "HTTP";
  }

  @Override
  public long use(Feature feature, Input input) throws IOException, InterruptedException {
    String name = encoded(input.name());
    String keys = "/keys?prefix=" + name + "&limit=" + PAGE;
    String watch = "/watch?prefix=" + name;
    return switch (feature) {
      case PUT -> done(input, "PUT", "/keys/" + name, input.value());
      case GET -> send("GET", "/keys/" + name, "").length;
      case TTL -> done(input, "PUT", "/keys/" + name + "/ttl?ttl=1h", "");
      case TRANSACTION -> JSON.readTree(send("POST", "/txn", txn(input))).get("results").size();
      case LIST -> pages(keys + "&values=true", "entries");
      case KEYS -> pages(keys, "keys");
      case COUNT -> get("/keys?count=true&limit=1&prefix=" + name).get("total").asLong();
      case PAST -> pages(keys + "&values=true&revision=" + input.revision(), "entries");
      case REPLAY -> events(watch + "&start_revision=" + (input.revision() + 1), input);
      case INITIAL -> events(watch + "&send_initial_value=true", input);
      case DIFF -> pages("/diff?prefix=" + name + "&revision=" + input.revision(), "changes");
      case USAGE -> get("/usage?prefix=" + name).at("/total/keys").asLong();
      case EXPORT -> get("/export?format=yaml&prefix=" + name).get("count").asLong();
      case BACKUP -> done(input, "GET", "/admin/backup", "");
      case HISTORY -> versions("/history/" + name + "?limit=" + PAGE);
      case CHANGES -> pages("/changes?by=change&limit=" + PAGE + "&prefix=" + name, "changes");
      case LEASES -> pages("/leases?limit=" + PAGE, "leases");
      case LOCKS -> pages("/locks?limit=" + PAGE, "locks");
      case LOCK -> {
        var _ = send("POST", "/locks/free", "{\"lease\":\"" + input.leaseInHex() + "\"}");
        yield done(input, "DELETE", "/locks/free?lease=" + input.leaseInHex(), "");
      }
      case DELETION -> deleted("/keys?prefix=" + name);
      case REVOCATION -> deleted("/leases/" + input.leaseInHex());
    };
  }

  /** Returns the body of a transaction that puts each key if it exists. */
  static String txn(Input input) throws IOException {
    List<String> keys = input.keys();
    var compare = keys.stream().map(key -> Map.of("key", key, "version", 0, "relation", "greater"));
    var then = keys.stream().map(key -> Map.of("op", "put", "key", key, "value", key));
    return JSON.writeValueAsString(Map.of("compare", compare.toList(), "then", then.toList()));
  }

  private long done(Input input, String method, String target, String body)
      throws IOException, InterruptedException {
    var _ = send(method, target, body);
    return input.size();
  }

  private long deleted(String target) throws IOException, InterruptedException {
    return JSON.readTree(send("DELETE", target, "")).get("deleted").asLong();
  }

  private long pages(String target, String field) throws IOException, InterruptedException {
    JsonNode page = get(target);
    long items = page.path(field).size();
    while (page.hasNonNull("next_cursor")) {
      page = get(target + "&cursor=" + encoded(page.get("next_cursor").asText()));
      items += page.path(field).size();
    }
    return items;
  }

  private long versions(String target) throws IOException, InterruptedException {
    JsonNode page = get(target);
    long versions = page.get("events").size();
    while (page.path("has_more").asBoolean()) {
      JsonNode events = page.get("events");
      page = get(target + "&before=" + events.get(events.size() - 1).get("revision").asLong());
      versions += page.get("events").size();
    }
    return versions;
  }

  private long events(String target, Input input) throws IOException, InterruptedException {
    HttpRequest request = HttpRequest.newBuilder(server.resolve(target)).build();
    try (Stream<String> lines = http.send(request, BodyHandlers.ofLines()).body()) {
      return lines.filter(line -> line.startsWith("data: {\"key\"")).limit(input.size()).count();
    }
  }

  private JsonNode get(String target) throws IOException, InterruptedException {
    return JSON.readTree(send("GET", target, ""));
  }

  private byte[] send(String method, String target, String body)
      throws IOException, InterruptedException {
    HttpRequest request =
        HttpRequest.newBuilder(server.resolve(target))
            .method(
                method, body.isEmpty() ? BodyPublishers.noBody() : BodyPublishers.ofString(body))
            .build();
    HttpResponse<byte[]> response = http.send(request, BodyHandlers.ofByteArray());
    if (response.statusCode() / 100 != 2) {
      throw new IOException(target + ": " + new String(response.body(), StandardCharsets.UTF_8));
    }
    return response.body();
  }

  private static String encoded(String text) {
    return URLEncoder.encode(text, StandardCharsets.UTF_8);
  }

  @Override
  public void close() {
    http.shutdownNow();
  }
}
