package io.raftkv.bootstrap.tools.backup;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import io.raftkv.application.api.auth.Credentials;
import io.raftkv.bootstrap.config.ConfigOutcome;
import io.raftkv.bootstrap.config.ConfigSource;
import io.raftkv.bootstrap.config.Configuration;
import io.raftkv.bootstrap.config.NodeVersion;
import io.raftkv.bootstrap.tools.context.ToolException;
import io.raftkv.bootstrap.tools.server.LocalServer;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Map;

/**
 * A server in this process that serves restored data on loopback, to be read once. It requires a
 * random key, since other users of this machine can reach it too.
 */
final class DrilledServer implements AutoCloseable {
  private static final JsonFactory JSON = new JsonFactory();
  private static final int KEY_BYTES = 32;

  private final LocalServer server;
  private final String key;
  private final HttpClient client = HttpClient.newHttpClient();

  private DrilledServer(LocalServer server, String key) {
    this.server = server;
    this.key = key;
  }

  /** The server's own description of its data. */
  record Seen(long revision, long keys, String stateHash) {
    @Override
    public String toString() {
      return keys + " keys at revision " + revision + " with the state hash " + stateHash;
    }
  }

  /** Starts a server with the restored data, and with this {@code encryption.key}. */
  static DrilledServer start(Path data, String masterKey, LocalServer.Source servers) {
    String[] flags = {
      "--storage.data-dir=" + data,
      "--encryption.key=" + masterKey,
      "--server.http-addr=127.0.0.1:0",
      "--server.enable-grpc=false",
      "--observability.log-level=error"
    };
    Configuration configuration =
        switch (ConfigSource.load(flags, Map.of(), false, NodeVersion.current())) {
          case ConfigOutcome.Run(Configuration read) -> read;
          case ConfigOutcome.Refused(String line) -> throw new IllegalStateException(line);
          case ConfigOutcome.Print(String text) -> throw new IllegalStateException(text);
        };
    byte[] random = new byte[KEY_BYTES];
    new SecureRandom().nextBytes(random);
    String key = HexFormat.of().formatHex(random);
    LocalServer server = servers.create(configuration, new Credentials.ApiKey(key));
    String reason = server.start();
    if (reason != null) {
      throw new ToolException(
          ToolException.FAILED, "no server starts with the restored data: " + reason);
    }
    return new DrilledServer(server, key);
  }

  /** Reads every key with its value, and returns the server's description of its data. */
  Seen read() throws IOException {
    long keys = 0;
    String cursor = "";
    do {
      Map<String, String> page =
          get(
              "/keys?limit=0&values=true&cursor="
                  + URLEncoder.encode(cursor, StandardCharsets.UTF_8));
      keys += Long.parseLong(page.getOrDefault("count", "0"));
      cursor = page.getOrDefault("next_cursor", "");
    } while (!cursor.isEmpty());
    Map<String, String> statistics = get("/stats");
    return new Seen(
        Long.parseLong(statistics.getOrDefault("revision", "-1")),
        keys,
        statistics.getOrDefault("state_hash", "none"));
  }

  /** Sends a request and returns the answer's fields, without nested objects and lists. */
  private Map<String, String> get(String path) throws IOException {
    HttpRequest request =
        HttpRequest.newBuilder(URI.create("http://" + server.httpAddress() + path))
            .header("X-API-Key", key)
            .build();
    try {
      HttpResponse<byte[]> response = client.send(request, HttpResponse.BodyHandlers.ofByteArray());
      if (response.statusCode() != 200) {
        throw new ToolException(
            ToolException.FAILED,
            "the server with the restored data answers "
                + path
                + " with "
                + response.statusCode()
                + ": "
                + new String(response.body(), StandardCharsets.UTF_8));
      }
      return fields(response.body());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("interrupted", e);
    }
  }

  private static Map<String, String> fields(byte[] json) throws IOException {
    Map<String, String> fields = new HashMap<>();
    try (JsonParser parser = JSON.createParser(json)) {
      var _ = parser.nextToken();
      while (parser.nextToken() == JsonToken.FIELD_NAME) {
        String name = parser.currentName();
        if (parser.nextToken().isScalarValue()) {
          fields.put(name, parser.getText());
        } else {
          parser.skipChildren();
        }
      }
    }
    return fields;
  }

  @Override
  public void close() {
    client.close();
    server.stop();
  }
}
