package io.raftkv.adapters.raft.gossip;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.adapters.raft.log.LogPosition;
import io.raftkv.adapters.raft.message.PeerStatuses;
import io.raftkv.application.api.admin.NodeCondition;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

final class PeerStatusTableTest {
  private long nanos;
  private final PeerStatusTable table = new PeerStatusTable(() -> nanos);

  private void reportDelay(long millis) {
    table.add(
        PeerStatuses.with(
            PeerStatuses.of("b", UUID.randomUUID(), "follower", LogPosition.NONE, List.of()),
            new NodeCondition(0, 0, 0, 0, 0, 0, 0, "", List.of(), List.of()).withDelay(millis)));
  }

  @Test
  void aNodeIsSickUnlessItsLatestReportIsOnTimeAndShowsQuickWrites() {
    assertTrue(table.isSick("b"));
    reportDelay(500);
    assertTrue(table.isSick("b"));
    reportDelay(499);
    nanos += Duration.ofMillis(1_500).toNanos();
    assertFalse(table.isSick("b"));
    nanos++;
    assertTrue(table.isSick("b"));
  }
}
