package io.raftkv.adapters.storage.offline.inspect;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.adapters.storage.cipher.DataKeys;
import io.raftkv.adapters.storage.disk.NioFolder;
import io.raftkv.adapters.storage.offline.OfflineData;
import io.raftkv.adapters.storage.offline.Progress;
import io.raftkv.adapters.storage.offline.ToolResult;
import io.raftkv.adapters.storage.offline.restore.StandaloneToCluster;
import io.raftkv.application.port.log.OfflineMember;
import io.raftkv.domain.command.LogEntry;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The verification of a cluster node predicts what a start of the node would do. */
final class MemberVerifierTest {
  private static final OfflineMember.Identity N1 = new OfflineMember.Identity("n1", "c1", false);
  private static final long HELD = 5;

  @TempDir Path data;
  private Path snapshot = Path.of("");

  /** A stopped node with a given identity, log and rejection reason. */
  private record StubMember(
      OfflineMember.@Nullable Identity identity, Log log, @Nullable String rejectionReason)
      implements OfflineMember {
    @Override
    public Log read(long after, Consumer<LogEntry> batches) {
      return log;
    }

    @Override
    public List<String> rewriteLog() {
      throw new AssertionError("no tool rewrites a log");
    }

    @Override
    public String setLogAside() {
      throw new UnsupportedOperationException();
    }

    @Override
    public String setIdentityAside() {
      throw new UnsupportedOperationException();
    }
  }

  private static OfflineMember.Log sound(long first, long last) {
    return new OfflineMember.Log.Sound("raft", first, last, 1, null, -1);
  }

  @BeforeEach
  void createSnapshot() throws IOException {
    OfflineData.fill(data, (int) HELD, 0);
    StandaloneToCluster.Ready ready =
        StandaloneToCluster.of(data, DataKeys.none(), Progress.NONE)
            .orElseThrow(AssertionError::new);
    snapshot = Path.of(ready.snapshot());
  }

  private ToolResult<MemberReport> verify(
      OfflineMember.@Nullable Identity identity,
      OfflineMember.Log log,
      @Nullable String rejectionReason)
      throws IOException {
    return MemberVerifier.of(
        data, DataKeys.none(), new StubMember(identity, log, rejectionReason), Progress.NONE);
  }

  private MemberReport report(OfflineMember.Log log, @Nullable String rejectionReason)
      throws IOException {
    return verify(N1, log, rejectionReason).orElseThrow(AssertionError::new);
  }

  @Test
  void soundNodeHasNoDamage() throws IOException {
    MemberReport report = report(sound(HELD + 1, 9), null);
    assertEquals(N1, report.identity());
    assertEquals(1, report.snapshots().size());
    assertEquals(HELD, report.snapshotIndex());
    assertEquals(List.of(), report.damage());
    assertNull(report.refusal());
    assertNull(report(sound(0, -1), null).refusal());
  }

  @Test
  void gapIsDamageAndRefusesTheStart() throws IOException {
    MemberReport report = report(sound(HELD + 3, 9), null);
    String gap = "entries 6 to 7 are neither in a sound snapshot nor in raft";
    assertEquals(List.of(gap), report.damage());
    assertEquals(gap, report.refusal());
  }

  /** The node starts nevertheless, since the other nodes have the missing entries. */
  @Test
  void lostEndOfTheLogIsDamage() throws IOException {
    MemberReport report = report(new OfflineMember.Log.Sound("raft", 0, 9, 1, null, 11), null);
    assertEquals(
        List.of(
            "the log ends with entry 9, and this node had acknowledged entry 11: its end is damaged"
                + " or lost, and the node gets it from the others, if there are any"),
        report.damage());
    assertNull(report.refusal());
    assertEquals(
        List.of(),
        report(new OfflineMember.Log.Sound("raft", 0, 2, 1, null, HELD), null).damage(),
        "the snapshot has it");
  }

  @Test
  void damagedSnapshotRefusesTheStartUnlessTheLogReachesBack() throws IOException {
    byte[] bytes = Files.readAllBytes(snapshot);
    bytes[100] ^= 1;
    Files.write(snapshot, bytes);
    MemberReport reaching = report(sound(0, 9), null);
    assertEquals(1, reaching.damage().size());
    assertNull(reaching.refusal());
    MemberReport gap = report(sound(6, 9), null);
    assertEquals(2, gap.damage().size());
    assertNotNull(gap.refusal());
  }

  @Test
  void rejectionReasonRefusesTheStartWithoutDamage() throws IOException {
    MemberReport removed = report(sound(0, 9), "it was removed");
    assertEquals(List.of(), removed.damage());
    assertEquals("it was removed", removed.refusal());
    MemberReport damaged = report(new OfflineMember.Log.Damaged("rotten"), null);
    assertEquals(List.of("rotten"), damaged.damage());
    assertEquals("rotten", damaged.refusal());
  }

  @Test
  void standaloneLogRefusesTheStart() throws IOException {
    Files.createDirectories(data.resolve("wal"));
    Files.writeString(data.resolve("wal/wal-00000000000000000001.log"), "x");
    assertTrue(
        String.valueOf(report(sound(0, 9), null).refusal())
            .contains("holds the log of a standalone server besides"));
  }

  @Test
  void aFolderInUseIsRefused() throws IOException {
    try (Closeable lock = NioFolder.at(data.resolve("wal")).tryLock("LOCK")) {
      assertNotNull(lock);
      assertInstanceOf(ToolResult.Refused.class, verify(N1, sound(0, 9), null));
    }
  }
}
