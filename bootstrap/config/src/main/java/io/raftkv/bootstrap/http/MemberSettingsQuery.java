package io.raftkv.bootstrap.http;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import javax.net.ssl.SSLSocketFactory;
import org.jspecify.annotations.Nullable;

/** The request with which a tool learns the shared settings of a running cluster's members. */
public final class MemberSettingsQuery {
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  private MemberSettingsQuery() {}

  /**
   * Asks one node. Members that are silent, or of an earlier version, are missing in the result.
   *
   * @param apiKey an admin's key; empty to send none
   * @return completes with the settings of each member, by its name; fails if the node does not
   *     answer, or refuses
   */
  public static CompletableFuture<Map<String, Map<String, String>>> send(
      URI node, @Nullable SSLSocketFactory tls, String apiKey) {
    NodeRequest request = new NodeRequest(node.resolve("/cluster/nodes"), tls, TIMEOUT, TIMEOUT);
    return (apiKey.isEmpty() ? request : request.header("X-API-Key", apiKey))
        .sendAsync(MemberSettingsQuery::read);
  }

  /** Returns the settings in a response to {@code GET /cluster/nodes}, by member. */
  public static Map<String, Map<String, String>> read(NodeResponse response) throws IOException {
    if (response.status() != HttpURLConnection.HTTP_OK) {
      response.body().close();
      throw new IOException("it responds with " + response.status());
    }
    Map<String, Map<String, String>> members = new TreeMap<>();
    for (JsonNode member : response.fields("nodes").path("nodes")) {
      if (member.path("settings").isObject()) {
        Map<String, String> settings = new TreeMap<>();
        member.path("settings").forEachEntry((name, text) -> settings.put(name, text.asText()));
        members.put(member.path("id").asText(), settings);
      }
    }
    return members;
  }
}
