package io.raftkv.adapters.raft.gossip;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.adapters.raft.log.LogPosition;
import io.raftkv.adapters.raft.message.PeerStatuses;
import io.raftkv.application.api.admin.LeaderPreference;
import io.raftkv.application.api.admin.NodeCondition;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class PeerStatusTableTest {
  private long nanos;
  private final PeerStatusTable table = new PeerStatusTable(() -> nanos);

  private void reportDelay(long millis) {
    table.add(
        PeerStatuses.with(
            PeerStatuses.of("b", UUID.randomUUID(), "follower", LogPosition.NONE, List.of()),
            new NodeCondition(
                    0,
                    0,
                    0,
                    0,
                    0,
                    0,
                    0,
                    "",
                    List.of(),
                    List.of(),
                    LeaderPreference.NEUTRAL,
                    0,
                    "",
                    -1,
                    null)
                .withDelay(millis)));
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

  @ParameterizedTest
  @CsvSource({
    "log_stalled, true",
    "log_failed, true",
    "disk_full, true",
    "disk_stalled, true",
    "shutting_down, false"
  })
  void aNodeIsSickIfItsDiskIs(String reason, boolean isSick) {
    reportDelay(1);
    table.add(PeerStatuses.unavailable(Objects.requireNonNull(table.last("b")), reason));

    assertEquals(isSick, table.isSick("b"));
  }
}
