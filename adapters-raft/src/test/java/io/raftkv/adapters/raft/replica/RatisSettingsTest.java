package io.raftkv.adapters.raft.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.adapters.raft.log.LogPosition;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.junit.jupiter.api.Test;

/**
 * Checks the settings without which Ratis loses data or stands still, whatever the defaults of its
 * next release are.
 */
final class RatisSettingsTest {
  private static final Path FOLDER = Path.of("somewhere").toAbsolutePath();
  private static final int ENTRY_BYTES = 16 << 20;

  private static final ReplicaOptions OPTIONS =
      new ReplicaOptions(
          "n1",
          FOLDER,
          Duration.ofMillis(1_800),
          Duration.ofMillis(2_400),
          ENTRY_BYTES,
          32 << 20,
          LogPosition.NONE,
          -1);

  private final RaftProperties properties = RatisSettings.of(OPTIONS, true);

  @Test
  void entryNeedsItsPredecessorInTheLog() {
    assertFalse(RaftServerConfigKeys.Log.appendEntriesComposeEnabled(properties));
  }

  @Test
  void onlySyncedEntriesAreAcknowledged() {
    assertFalse(RaftServerConfigKeys.Log.asyncFlushEnabled(properties));
    assertFalse(RaftServerConfigKeys.Log.unsafeFlushEnabled(properties));
    assertFalse(RaftServerConfigKeys.Log.useMemory(properties));
  }

  @Test
  void damagedLogStopsRatis() {
    assertEquals(
        RaftServerConfigKeys.Log.CorruptionPolicy.EXCEPTION,
        RaftServerConfigKeys.Log.corruptionPolicy(properties));
  }

  @Test
  void largestEntryFitsAllBuffers() {
    long appender = RaftServerConfigKeys.Log.Appender.bufferByteLimit(properties).getSize();
    assertTrue(appender > ENTRY_BYTES);
    assertTrue(RaftServerConfigKeys.Log.writeBufferSize(properties).getSize() >= appender + 8);
  }

  @Test
  void electionsUsePreVotesAndTheConfiguredTimeouts() {
    assertTrue(RaftServerConfigKeys.LeaderElection.preVote(properties));
    assertEquals(
        1_800, RaftServerConfigKeys.Rpc.timeoutMin(properties).toLong(TimeUnit.MILLISECONDS));
    assertEquals(
        2_400, RaftServerConfigKeys.Rpc.timeoutMax(properties).toLong(TimeUnit.MILLISECONDS));
  }

  @Test
  void replicaThatMustNotLeadWaitsForDays() {
    RaftProperties limited = RatisSettings.of(OPTIONS, false);
    assertTrue(
        RaftServerConfigKeys.Rpc.firstElectionTimeoutMin(limited).toLong(TimeUnit.DAYS) > 10);
    assertTrue(
        RaftServerConfigKeys.Rpc.firstElectionTimeoutMax(limited).toIntExact(TimeUnit.MILLISECONDS)
            > 0);
  }

  @Test
  void ratisTakesNoSnapshotsAndUsesNoTemporaryFolder() {
    assertFalse(RaftServerConfigKeys.Log.Appender.installSnapshotEnabled(properties));
    assertFalse(RaftServerConfigKeys.Snapshot.autoTriggerEnabled(properties));
    assertEquals(List.of(FOLDER.toFile()), RaftServerConfigKeys.storageDir(properties));
    assertTrue(RaftServerConfigKeys.removedGroupsDir(properties).toPath().startsWith(FOLDER));
  }
}
