package io.raftkv.adapters.raft.gossip;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

final class UnreachablePeersTest {
  private final AtomicLong nanos = new AtomicLong();
  private final UnreachablePeers silence = new UnreachablePeers(nanos::get);

  /** Notes a missing response every second. Returns how many lines were logged. */
  private int lines(Duration away) {
    int lines = 0;
    for (long second = 0; second < away.toSeconds(); second++) {
      lines += silence.begin("n3", new IOException("refused")) ? 1 : 0;
      nanos.addAndGet(Duration.ofSeconds(1).toNanos());
    }
    return lines;
  }

  @Test
  void deadNodeIsReportedOnceForEachOutage() {
    assertEquals(1, lines(Duration.ofMinutes(10)));
    assertTrue(silence.end("n3"));
    assertFalse(silence.end("n3"));
    assertEquals(1, lines(Duration.ofMinutes(1)));
  }

  @Test
  void restartIsNotReported() {
    assertEquals(0, lines(UnreachablePeers.REPORTED));
    assertFalse(silence.end("n3"));
  }
}
