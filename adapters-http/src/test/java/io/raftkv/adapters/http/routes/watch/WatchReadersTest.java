package io.raftkv.adapters.http.routes.watch;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.adapters.http.HttpTestCase;
import io.raftkv.adapters.http.RawHttp;
import io.raftkv.adapters.http.ServedStore;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Clients that read a watch at different speeds, while others write large and small values. */
final class WatchReadersTest extends HttpTestCase {
  private static final int PROMPT_READERS = 4;
  private static final int WRITERS = 4;
  private static final int BYTES_WRITTEN = 6 << 20;
  private static final int WRITES_MAX = 45; // the store of these tests keeps 50 revisions
  private static final Duration PAUSE = Duration.ofMillis(20);

  private RawHttp watch(boolean smallWindow) throws IOException {
    RawHttp reader = smallWindow ? server.connectWithSmallWindow() : server.connect();
    reader.send("GET /watch HTTP/1.0\r\nHost: test\r\n\r\n");
    reader.skipHead();
    assertEquals("event: open", next(reader).getFirst());
    return reader;
  }

  /** Reads the lines of the next event. */
  private static List<String> next(RawHttp reader) throws IOException {
    List<String> lines = new ArrayList<>();
    for (String line = reader.line(); !line.isEmpty(); line = reader.line()) {
      lines.add(line);
    }
    return lines;
  }

  /** Reads the changes of the first revisions, and pauses before every fifth change. */
  private static void readAll(RawHttp reader, int revisions, Duration pause) {
    try (reader) {
      for (int revision = 1; revision <= revisions; revision++) {
        if (revision % 5 == 0 && pause.isPositive()) {
          reader.pause(pause);
        }
        List<String> event = next(reader);
        while (event.getFirst().equals("event: progress")) {
          event = next(reader);
        }
        assertEquals(List.of("event: watch", "id: " + revision), event.subList(0, 2));
      }
    } catch (IOException e) {
      throw new IllegalStateException("a watch fell silent or was cut off", e);
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {1_000, 20_000, 60_000, 300_000, 1_000_000})
  void readersOfEverySpeedGetEveryChange(int valueBytes) throws Exception {
    int writes = Math.min(WRITES_MAX, BYTES_WRITTEN / valueBytes);
    List<CompletableFuture<Void>> readers = new ArrayList<>();
    CompletableFuture<Void> written = new CompletableFuture<>();
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      for (int i = 0; i < PROMPT_READERS; i++) {
        RawHttp prompt = watch(false);
        readers.add(
            CompletableFuture.runAsync(() -> readAll(prompt, writes, Duration.ZERO), threads));
      }
      RawHttp pausing = watch(true);
      readers.add(CompletableFuture.runAsync(() -> readAll(pausing, writes, PAUSE), threads));
      RawHttp late = watch(true);
      readers.add(written.thenRunAsync(() -> readAll(late, writes, Duration.ZERO), threads));
      List<CompletableFuture<Void>> writers = new ArrayList<>();
      for (int writer = 0; writer < WRITERS; writer++) {
        int first = writer;
        writers.add(CompletableFuture.runAsync(() -> write(first, writes, valueBytes), threads));
      }
      all(writers);
      written.complete(null);
      all(readers);
    }
  }

  private static void all(List<CompletableFuture<Void>> futures) throws Exception {
    CompletableFuture.allOf(futures.toArray(CompletableFuture[]::new)).get(60, TimeUnit.SECONDS);
  }

  /**
   * Writes every fourth key from the first one on. The other writers write the keys between them.
   */
  private void write(int first, int writes, int valueBytes) {
    String value = "v".repeat(valueBytes);
    try (RawHttp writer = server.connect()) {
      for (int i = first; i < writes; i += WRITERS) {
        byte[] body = value.getBytes(StandardCharsets.US_ASCII);
        assertEquals(201, writer.call("PUT", "/keys/k" + i, body).status());
      }
    } catch (IOException e) {
      throw new IllegalStateException("a value could not be written", e);
    }
  }

  /**
   * The server writes nothing to a slow client, so only the socket shows that the client has gone.
   */
  @Test
  void watchOfASlowClientEndsWhenTheClientDisconnects() throws IOException {
    RawHttp behind = watch(true);
    fill();
    behind.close();
    awaitNoWatch();
  }

  @Test
  void clientThatReadsNothingIsDisconnected() throws IOException {
    try (ServedStore impatient = new ServedStore(Duration.ofSeconds(10), Duration.ofSeconds(1))) {
      server.close();
      server = impatient;
      http = server.connect();
      try (RawHttp stuck = watch(true)) {
        fill();
        awaitNoWatch();
        IOException end = assertThrows(IOException.class, () -> readAll(stuck));
        assertFalse(end instanceof SocketTimeoutException, "its socket stays open");
      }
    }
  }

  /** The initial values are read in parts. Each part is larger than what a client takes at once. */
  @RepeatedTest(5)
  void readerGetsAllInitialValues() throws IOException {
    fill();
    try (RawHttp reader = server.connect()) {
      reader.send("GET /watch?send_initial_value=true HTTP/1.0\r\nHost: test\r\n\r\n");
      reader.skipHead();
      assertEquals("event: open", next(reader).getFirst());
      for (int i = 0; i < 40; i++) {
        assertEquals("event: watch", next(reader).getFirst());
      }
      assertEquals("event: progress", next(reader).getFirst());
    }
  }

  private static void readAll(RawHttp reader) throws IOException {
    while (true) {
      next(reader);
    }
  }

  private void fill() throws IOException {
    String value = "v".repeat(300_000);
    for (int i = 0; i < 40; i++) {
      assertEquals(201, put("/keys/k" + i, value).status());
    }
  }

  private void awaitNoWatch() {
    long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(20);
    while (server.watches() > 0) {
      assertTrue(System.nanoTime() < deadline, "the watch stays open");
      Thread.onSpinWait();
    }
  }
}
