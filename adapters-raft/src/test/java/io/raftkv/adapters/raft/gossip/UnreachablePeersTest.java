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
  private final UnreachablePeers unreachable = new UnreachablePeers(nanos::get);

  /** Notes a missing response every second. Returns how many lines were logged. */
  private int channels(Duration away) {
    int channels = 0;
    for (long second = 0; second < away.toSeconds(); second++) {
      channels += unreachable.begin("n3", new IOException("refused")) ? 1 : 0;
      nanos.addAndGet(Duration.ofSeconds(1).toNanos());
    }
    return channels;
  }

  @Test
  void deadNodeIsReportedOnceForEachOutage() {
    assertEquals(1, channels(Duration.ofMinutes(10)));
    assertTrue(unreachable.end("n3"));
    assertFalse(unreachable.end("n3"));
    assertEquals(1, channels(Duration.ofMinutes(1)));
  }

  @Test
  void restartIsNotReported() {
    assertEquals(0, channels(UnreachablePeers.REPORTED));
    assertFalse(unreachable.end("n3"));
  }
}
