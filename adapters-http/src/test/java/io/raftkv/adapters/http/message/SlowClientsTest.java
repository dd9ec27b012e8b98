package io.raftkv.adapters.http.message;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.adapters.http.HttpTestCase;
import io.raftkv.adapters.http.RawHttp;
import io.raftkv.adapters.http.ServedStore;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Checks that clients which hold connections and send little do not disturb others. */
@Execution(ExecutionMode.CONCURRENT) // the tests mostly wait
final class SlowClientsTest {
  private static final Duration READ_TIMEOUT = Duration.ofSeconds(1);
  private static final Duration BETWEEN_BYTES = Duration.ofMillis(50);
  private static final long PATIENCE_NANOS = 10_000_000_000L;

  /** Far more connections than the server has threads. A handshake of TLS takes some 25 ms. */
  private static final int IDLE = Boolean.getBoolean("raftkv.http.tls") ? 300 : 2_000;

  private static final String HEAD = "PUT /keys/slow HTTP/1.1\r\nHost: t\r\n";

  /**
   * Sends a byte at a time until the server ends the connection, and returns how long that took.
   */
  private static Duration timeUntilCutOff(RawHttp slow, String first, RawHttp other)
      throws IOException {
    long start = System.nanoTime();
    slow.send(first);
    while (!isCutOff(slow)) {
      if (System.nanoTime() - start > PATIENCE_NANOS) {
        throw new IOException("a byte at a time is taken for ever");
      }
      assertEquals(404, other.call("GET", "/keys/slow", HttpTestCase.NO_BODY).status());
    }
    return Duration.ofNanos(System.nanoTime() - start);
  }

  /** Waits a little, then sends a byte. Returns whether the server has answered or disconnected. */
  private static boolean isCutOff(RawHttp slow) {
    try {
      if (slow.hasInputWithin(BETWEEN_BYTES)) {
        return true;
      }
      slow.send("x");
      return false;
    } catch (IOException closed) {
      return true;
    }
  }

  @Test
  void headAndBodySentByteByByteTimeOut() throws IOException {
    for (String first :
        List.of(
            "G",
            HEAD + "X: ",
            HEAD + "Content-Length: 100000\r\n\r\n",
            HEAD + "Transfer-Encoding: chunked\r\n\r\n186A0\r\n")) {
      try (ServedStore server = new ServedStore(READ_TIMEOUT);
          RawHttp slow = server.connect();
          RawHttp other = server.connect()) {
        Duration taken = timeUntilCutOff(slow, first, other);
        assertTrue(taken.compareTo(READ_TIMEOUT.multipliedBy(4)) < 0, first + ": " + taken);
        assertEquals(404, other.call("GET", "/keys/slow", HttpTestCase.NO_BODY).status());
      }
    }
  }

  @Test
  void manyIdleConnectionsDoNotDisturbOthers() throws IOException {
    List<RawHttp> idle = new ArrayList<>();
    try (ServedStore server = new ServedStore()) {
      try {
        for (int i = 0; i < IDLE; i++) {
          RawHttp one = server.connect();
          idle.add(one);
          if (i % 2 == 0) {
            one.send("GET /health HTTP/1.1\r\nHost:"); // an incomplete head
          }
        }
        long start = System.nanoTime();
        try (RawHttp http = server.connect()) {
          assertEquals(201, http.call("PUT", "/keys/a", new byte[100_000]).status());
          assertEquals(
              100_000, http.call("GET", "/keys/a", HttpTestCase.NO_BODY).body().bytes().length);
        }
        Duration taken = Duration.ofNanos(System.nanoTime() - start);
        assertTrue(taken.toMillis() < 2_000, "it took " + taken);
        idle.get(1).send("GET /health HTTP/1.1\r\nHost: t\r\n\r\n");
        assertEquals(200, idle.get(1).read(false).status());
      } finally {
        for (RawHttp one : idle) {
          one.close();
        }
      }
    }
  }
}
