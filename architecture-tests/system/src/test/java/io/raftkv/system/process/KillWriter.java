package io.raftkv.system.process;

import io.raftkv.system.harness.ServerClient;
import io.raftkv.system.harness.ServerClient.Reply;
import java.io.IOException;
import java.net.URI;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * A client that writes its own keys, one request after the other, and checks them after a kill. A
 * key must hold the last acknowledged write or the write that was under way, never a refused write.
 * Only the counters are thread-safe.
 */
final class KillWriter {
  private static final int KEYS = 20;
  private static final int VALUE_BYTES = 8_000;
  private static final String REFUSED = "refused";

  private final String name;
  private final SplittableRandom random;
  private final Map<String, Expected> keys = new LinkedHashMap<>();
  private final AtomicLong begun = new AtomicLong();
  private final AtomicLong acknowledged = new AtomicLong();
  private final AtomicLong requests = new AtomicLong();

  /**
   * The two values that a key may have; null stands for a missing key.
   *
   * @param sure the last acknowledged value
   * @param inDoubt the value of the write under way, or {@code sure} if there is no such write
   */
  private record Expected(@Nullable String sure, @Nullable String inDoubt) {}

  KillWriter(String name, SplittableRandom random) {
    this.name = name;
    this.random = random;
    for (int i = 0; i < KEYS; i++) {
      keys.put(name + "-" + i, new Expected(null, null));
    }
    keys.put(leftKey(), new Expected(null, null));
    keys.put(rightKey(), new Expected(null, null));
  }

  /** Returns one of two keys that hold the last batch's number. {@link #rightKey} is the other. */
  String leftKey() {
    return name + "-left";
  }

  String rightKey() {
    return name + "-right";
  }

  /** Returns the number of batches that were begun. */
  long begun() {
    return begun.get();
  }

  /** Returns the number of the last acknowledged batch. */
  long acknowledged() {
    return acknowledged.get();
  }

  /** Returns the number of answered requests. */
  long requests() {
    return requests.get();
  }

  /** Writes until the connection breaks. */
  void writeUntilKilled(URI server) {
    try (ServerClient client = new ServerClient(server)) {
      while (true) {
        String key = name + "-" + random.nextInt(KEYS);
        switch (random.nextInt(10)) {
          case 0, 1 -> batch(client);
          case 2 -> delete(client, key);
          case 3 -> refusedPut(client, key);
          default -> put(client, key);
        }
        requests.incrementAndGet();
      }
    } catch (IOException killed) {
      // the outcome of the last write stays in doubt
    }
  }

  private void put(ServerClient client, String key) throws IOException {
    String value = requests.get() + " of " + name + " " + "x".repeat(random.nextInt(VALUE_BYTES));
    begin(key, value);
    expect(201, client.put(key, value));
    settle(key, value);
  }

  private void delete(ServerClient client, String key) throws IOException {
    begin(key, null);
    expect(204, client.call("DELETE", "/keys/" + key, ""));
    settle(key, null);
  }

  /** Sends a write that the server must refuse. No reader may ever see its value. */
  private void refusedPut(ServerClient client, String key) throws IOException {
    boolean exists = sure(key) != null;
    String condition = exists ? "If-None-Match" : "If-Match";
    expect(412, client.put(key, REFUSED, condition, exists ? "*" : "\"1\""));
  }

  private void batch(ServerClient client) throws IOException {
    long number = begun.incrementAndGet();
    String value = Long.toString(number);
    begin(leftKey(), value);
    begin(rightKey(), value);
    String put = "{\"op\":\"put\",\"key\":\"%s\",\"value\":\"%s\"}";
    String operations = put.formatted(leftKey(), value) + "," + put.formatted(rightKey(), value);
    expect(200, client.call("POST", "/batch", "{\"operations\":[" + operations + "]}"));
    settle(leftKey(), value);
    settle(rightKey(), value);
    acknowledged.set(number);
  }

  private @Nullable String sure(String key) {
    Expected expected = keys.get(key);
    return expected == null ? null : expected.sure();
  }

  private void begin(String key, @Nullable String value) {
    keys.put(key, new Expected(sure(key), value));
  }

  private void settle(String key, @Nullable String value) {
    keys.put(key, new Expected(value, value));
  }

  private static void expect(int status, Reply reply) {
    if (reply.status() != status) {
      throw new AssertionError(
          "the server answered " + reply.status() + " " + reply.text() + " instead of " + status);
    }
  }

  /** Checks the server's values. Afterwards no key is in doubt. */
  void verify(ServerClient client) throws IOException {
    for (Map.Entry<String, Expected> key : keys.entrySet()) {
      Reply reply = client.get("/keys/" + key.getKey());
      String found = reply.status() == 404 ? null : reply.text();
      Expected expected = key.getValue();
      boolean fits =
          found == null
              ? expected.sure() == null || expected.inDoubt() == null
              : found.equals(expected.sure()) || found.equals(expected.inDoubt());
      if (!fits || (reply.status() != 404 && reply.status() != 200)) {
        throw new AssertionError(
            "%s is %s %s instead of %s or, in doubt, %s"
                .formatted(
                    key.getKey(),
                    reply.status(),
                    start(reply.text()),
                    start(expected.sure()),
                    start(expected.inDoubt())));
      }
      key.setValue(new Expected(found, found));
    }
    String left = sure(leftKey());
    if (!Objects.equals(left, sure(rightKey()))) {
      throw new AssertionError("half a batch: " + left + " and " + sure(rightKey()));
    }
  }

  private static @Nullable String start(@Nullable String text) {
    return text == null ? null : text.substring(0, Math.min(40, text.length()));
  }
}
