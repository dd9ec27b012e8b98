package io.raftkv.system.operations;

import static io.raftkv.system.operations.Features.pick;

import io.raftkv.system.harness.Await;
import io.raftkv.system.harness.ClusterNode;
import io.raftkv.system.harness.Fields;
import io.raftkv.system.harness.NodeClient;
import io.raftkv.system.harness.NodeResponse;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** The store's clients. They tell the {@link Model} about each write. */
record Clients(Deployment deployment) {
  /** The prefix that may have a shard. */
  static final String SHARDED = "b/";

  static final List<String> PREFIXES = List.of("a/", SHARDED);

  private static final int BATCH_MAX = 1000;

  /** Returns random hexadecimal digits. */
  String text(int length) {
    byte[] bytes = new byte[length / 2];
    deployment.random().nextBytes(bytes);
    return HexFormat.of().formatHex(bytes);
  }

  String value() {
    RandomGenerator random = deployment.random();
    return text(
        deployment.features().largeValues() && random.nextBoolean()
            ? random.nextInt(1024, 40_000)
            : 32);
  }

  /** Puts and deletes a few keys at the primary. */
  void write() throws IOException {
    RandomGenerator random = deployment.random();
    for (int i = 0; i < 12; i++) {
      String key = pick(random, PREFIXES) + random.nextInt(15);
      write(List.of(key), random.nextInt(5) == 0 ? null : value());
    }
  }

  /** Writes enough that the earlier changes in each shard go into blocks of the history. */
  void fillBlocks() throws IOException {
    for (String prefix : PREFIXES) {
      write(
          IntStream.range(0, 10).mapToObj(i -> prefix + "filler/" + i).toList(),
          UUID.randomUUID().toString().repeat(25));
    }
  }

  /** Gives the keys a value, or deletes them if it is null. Returns the revision. */
  long write(List<String> keys, @Nullable String value) throws IOException {
    if (keys.size() > BATCH_MAX) {
      write(keys.subList(0, BATCH_MAX), value);
      return write(keys.subList(BATCH_MAX, keys.size()), value);
    }
    String operation = value == null ? "\"delete\"" : "\"put\",\"value\":\"" + value + "\"";
    String batch =
        keys.stream()
            .map(key -> "{\"key\":\"" + key + "\",\"op\":" + operation + "}")
            .collect(Collectors.joining(",", "{\"operations\":[", "]}"));
    NodeResponse response =
        deployment
            .primary()
            .call("POST", "/batch", batch, "Idempotency-Key", UUID.randomUUID() + "/1");
    keys.forEach(key -> deployment.model().acknowledged(key, value));
    return response.json().number("revision");
  }

  /** Sends one write to a node. If any node acknowledges a write, the store must keep it. */
  boolean tryWrite(ClusterNode node) {
    UUID id = UUID.randomUUID();
    String key = PREFIXES.get(id.hashCode() & 1) + "at-" + node + "-" + id;
    deployment.model().attempted(key);
    try {
      Site.successful(node.client().within(Duration.ofSeconds(1)).put(key, "written"));
      deployment.model().acknowledged(key, "written");
      return true;
    } catch (IOException refusedOrUnknown) {
      return false;
    }
  }

  /** Runs an action while a client writes to the nodes of both sites in turn. */
  void writeDuring(Deployment.Action action) throws IOException {
    List<ClusterNode> nodes = deployment.running();
    AtomicBoolean ended = new AtomicBoolean();
    CompletableFuture<?> writer =
        Deployment.inBackground(
            () -> {
              for (int i = 0; !ended.get(); i++) {
                tryWrite(nodes.get(i % nodes.size()));
                Await.pass(Duration.ofMillis(Math.min(i, 200)));
              }
            });
    try {
      action.run();
    } finally {
      ended.set(true);
      writer.join();
    }
  }

  static Map<String, String> awaitKeys(ClusterNode node) {
    return Await.value(Site.TIMEOUT, "the keys of " + node, () -> keys(node.client()));
  }

  /** Reads all keys and values. The read is linearizable at a primary. */
  static Map<String, String> keys(NodeClient client) throws IOException {
    return keys(client, "");
  }

  static Map<String, String> staleKeys(NodeClient client) throws IOException {
    return keys(client, "&consistency=stale");
  }

  private static Map<String, String> keys(NodeClient client, String query) throws IOException {
    Map<String, String> keys = new TreeMap<>();
    String cursor = "";
    do {
      Fields page =
          Site.successful(client.get("/keys?values=true&limit=10000" + query + cursor)).json();
      for (Fields entry : page.objects("entries")) {
        byte[] value = Base64.getDecoder().decode(entry.text("value_base64"));
        keys.put(entry.text("key"), new String(value, StandardCharsets.UTF_8));
      }
      cursor = page.flag("has_more") ? "&cursor=" + page.text("next_cursor") : "";
    } while (!cursor.isEmpty());
    return keys;
  }
}
