package io.raftkv.system.load;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.system.harness.Await;
import io.raftkv.system.harness.NodeResponse;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/**
 * Repeats calls with one credential while it is revoked. No call that begins after the acknowledged
 * revocation may be served.
 */
public final class AccessProbe implements AutoCloseable {
  /** The number of calls of each kind after the revocation. */
  private static final int CALLS_AFTER = 10;

  private static final Duration TIMEOUT = Duration.ofSeconds(20);

  private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
  private final Map<String, Integer> served = new ConcurrentHashMap<>();
  private final Map<String, Integer> refused = new ConcurrentHashMap<>();
  private final Queue<String> wrong = new ConcurrentLinkedQueue<>();
  private volatile boolean revoked;
  private volatile boolean closed;

  /** A call with the credential. */
  @FunctionalInterface
  public interface Sent {
    NodeResponse send() throws IOException;
  }

  /** Starts to repeat this call. */
  public void call(String name, Sent sent) {
    served.put(name, 0);
    refused.put(name, 0);
    threads.execute(() -> repeat(name, sent));
  }

  private void repeat(String name, Sent sent) {
    while (!closed && refused.getOrDefault(name, 0) < CALLS_AFTER) {
      boolean late = revoked; // read before the call begins
      try {
        NodeResponse response = sent.send();
        if (response.status() < 300) {
          served.merge(name, 1, Integer::sum);
          if (late) {
            wrong.add(name + " was served: " + response);
          }
        } else if (late) {
          refused.merge(name, 1, Integer::sum);
          if (response.status() != 401) {
            wrong.add(name + " was answered " + response);
          }
        }
      } catch (IOException e) {
        wrong.add(name + " failed: " + e);
      }
    }
  }

  /** Waits until each call has been served once. */
  public void awaitServed() {
    Await.until(
        TIMEOUT, "each is served", () -> served.values().stream().allMatch(count -> count > 0));
  }

  /** Tells the probe that the revocation has been acknowledged. */
  public void revoked() {
    revoked = true;
  }

  /**
   * Waits until each call has been refused often enough since the revocation, and checks that none
   * was served.
   */
  public void verifyNoneServedSince() {
    Await.until(
        TIMEOUT,
        "each is refused " + CALLS_AFTER + " times",
        () ->
            !wrong.isEmpty() || refused.values().stream().allMatch(count -> count >= CALLS_AFTER));
    assertEquals(List.of(), List.copyOf(wrong));
    assertTrue(revoked);
  }

  @Override
  public void close() {
    closed = true;
    threads.close();
  }
}
