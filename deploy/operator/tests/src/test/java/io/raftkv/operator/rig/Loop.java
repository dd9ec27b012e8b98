package io.raftkv.operator.rig;

import io.fabric8.kubernetes.client.KubernetesClientException;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * A thread that repeats a step ten times a second. A step that fails is simply repeated, which lets
 * the stand-ins survive a restart of the API server.
 */
final class Loop {
  private static final Duration PERIOD = Duration.ofMillis(100);

  private final CompletableFuture<Boolean> ended = new CompletableFuture<>();
  private volatile boolean stopping;

  /** One round of a stand-in's work. */
  @FunctionalInterface
  interface Step {
    void run() throws IOException;
  }

  Loop(String name, Journal journal, Step step) {
    Thread.ofPlatform().daemon().name(name).start(() -> repeat(name, journal, step));
  }

  private void repeat(String name, Journal journal, Step step) {
    try {
      while (!stopping) {
        try {
          step.run();
        } catch (KubernetesClientException e) {
          // A conflict only means that the cache is behind the API server for a moment.
          if (e.getCode() != HttpURLConnection.HTTP_CONFLICT) {
            journal.note(name, "retries after " + e.getMessage());
          }
        } catch (IOException | RuntimeException e) {
          journal.note(name, "retries after " + e);
        }
        Await.pass(PERIOD);
      }
    } finally {
      ended.complete(true);
    }
  }

  /** Ends the loop, and waits for the current step. */
  void stop() {
    stopping = true;
    ended.join();
  }
}
