package io.raftkv.operator.scenarios;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.raftkv.operator.rig.Await;
import io.raftkv.operator.rig.Rig;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;

/**
 * A client that writes new keys all the time, one after the other. It retries as docs/http-api.md
 * says: with the same idempotency key, after a lost response or a 503. A request has failed if it
 * gets any other error, or no success within {@link #DEADLINE}. Thread-safe.
 */
final class SteadyClient implements AutoCloseable {
  private static final Duration DEADLINE = Duration.ofSeconds(30);
  private static final Duration PAUSE = Duration.ofMillis(100);

  private final StoreClient store;
  private final String name = "steady-" + UUID.randomUUID();
  private final List<String> failures = new ArrayList<>();
  private final Map<String, Integer> retries = new TreeMap<>();
  private final CompletableFuture<Void> writing;
  private volatile boolean stopping;
  private int written;
  private Duration longest = Duration.ZERO;

  /** Starts to write. The given client is for this object alone, and is closed with it. */
  SteadyClient(StoreClient store) {
    this.store = store;
    writing = CompletableFuture.runAsync(this::run, Thread::startVirtualThread);
  }

  private void run() {
    for (int number = 1; !stopping; number++) {
      long begun = System.nanoTime();
      String failure = write(number, begun + DEADLINE.toNanos());
      finished(number, failure, Duration.ofNanos(System.nanoTime() - begun));
      Await.pass(PAUSE);
    }
  }

  /** Returns why the write has failed, or an empty text. */
  private String write(int number, long deadline) {
    while (true) {
      String cause;
      Duration pause = PAUSE;
      try {
        HttpResponse<String> response =
            store.send("PUT", path(number), "v" + number, "Idempotency-Key", name + "/" + number);
        if (response.statusCode() != 503) {
          return response.statusCode() == 201 ? "" : response.statusCode() + " " + response.body();
        }
        cause = StoreClient.JSON.readTree(response.body()).path("code").asText();
        pause = pause.plusSeconds(response.headers().firstValueAsLong("Retry-After").orElse(0));
      } catch (IOException e) {
        cause = e.getClass().getSimpleName();
      }
      if (System.nanoTime() > deadline) {
        return "no success within " + DEADLINE + ", at last " + cause;
      }
      retried(cause);
      store.reconnect();
      Await.pass(pause);
    }
  }

  private static String path(int number) {
    return "/keys/steady-" + number;
  }

  private synchronized void retried(String cause) {
    retries.merge(cause, 1, Integer::sum);
  }

  private synchronized void finished(int number, String failure, Duration time) {
    written = number;
    longest = time.compareTo(longest) > 0 ? time : longest;
    if (!failure.isEmpty()) {
      failures.add("write " + number + ": " + failure);
    }
  }

  /** Returns the number of the latest write that has ended. The first write has the number 1. */
  synchronized int written() {
    return written;
  }

  /** Waits for some more writes, and asserts that no request has failed so far. */
  void assertServed() {
    int wanted = written() + 3;
    Await.until(Rig.TIMEOUT, "more writes", () -> written() >= wanted || writing.isDone());
    if (writing.isDone()) {
      writing.join();
    }
    synchronized (this) {
      assertEquals(List.of(), failures, "failed requests");
    }
  }

  /** Asserts that the store has each write from the first to the last number, exactly once. */
  static void assertKept(StoreClient reader, int first, int last) throws IOException {
    List<String> wrong = new ArrayList<>();
    for (int number = first; number <= last; number++) {
      String body = reader.sendUntilAvailable("GET", path(number) + "/version", "").body();
      var key = StoreClient.JSON.readTree(body);
      if (!key.path("value").asText().equals("v" + number) || key.path("version").asInt() != 1) {
        wrong.add(number + ": " + body);
      }
    }
    assertEquals(List.of(), wrong, "acknowledged writes that are lost or repeated");
  }

  @Override
  public synchronized String toString() {
    return "%d writes, %d failed, the longest took %d ms, retries: %s"
        .formatted(written, failures.size(), longest.toMillis(), retries);
  }

  @Override
  public void close() {
    stopping = true;
    writing.join();
    store.close();
  }
}
