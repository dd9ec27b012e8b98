package io.raftkv.adapters.storage.offline.restore;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.adapters.storage.cipher.DataKeys;
import io.raftkv.adapters.storage.disk.NioFolder;
import io.raftkv.adapters.storage.member.MemberSnapshots;
import io.raftkv.adapters.storage.offline.OfflineData;
import io.raftkv.adapters.storage.offline.Progress;
import io.raftkv.adapters.storage.offline.ToolResult;
import io.raftkv.adapters.storage.value.GroupValues;
import io.raftkv.adapters.storage.wal.WalObserver;
import io.raftkv.application.port.log.LogPrefix;
import io.raftkv.application.port.log.ReplicatedState;
import io.raftkv.application.port.log.SnapshotStore;
import io.raftkv.domain.hash.AppliedState;
import io.raftkv.domain.mvcc.Retention;
import io.raftkv.domain.state.ChangeListener;
import io.raftkv.domain.state.StateMachine;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A standalone folder is migrated completely or stays unchanged, even if the migration is
 * interrupted.
 */
final class StandaloneToClusterTest {
  @TempDir Path folder;

  private Path data() {
    return folder.resolve("data");
  }

  private ToolResult<StandaloneToCluster.Ready> migrate() throws IOException {
    return StandaloneToCluster.of(data(), DataKeys.none(), Progress.NONE);
  }

  private StandaloneToCluster.Ready migrated() throws IOException {
    return migrate().orElseThrow(AssertionError::new);
  }

  private String refused() throws IOException {
    Map<String, Long> before = files();
    String reason = assertInstanceOf(ToolResult.Refused.class, migrate()).reason();
    assertEquals(before, files());
    return reason;
  }

  private Map<String, Long> files() throws IOException {
    Map<String, Long> sizes = new TreeMap<>();
    if (Files.exists(data())) {
      try (Stream<Path> all = Files.walk(data())) {
        for (Path file : all.filter(Files::isRegularFile).toList()) {
          sizes.put(data().relativize(file).toString(), Files.size(file));
        }
      }
    }
    return sizes;
  }

  /** Returns the result of opening the folder as a cluster node. */
  private SnapshotStore.Opened opened() throws IOException {
    StateMachine machine = new StateMachine(new Retention(0, 0), ChangeListener.NONE);
    MemberSnapshots snapshots =
        new MemberSnapshots(
            data(), DataKeys.none(), GroupValues.off(), 1_000, () -> 1, WalObserver.NONE);
    SnapshotStore.Opened opened =
        snapshots.open(ReplicatedState.of(machine), LogPrefix.NONE, oldest -> {});
    snapshots.close();
    return opened;
  }

  @Test
  void snapshotHoldsEverythingAndTheLogIsMovedAside() throws IOException {
    AppliedState state = OfflineData.fill(data(), 20, 8);
    assertTrue(
        assertInstanceOf(SnapshotStore.Opened.Refused.class, opened())
            .reason()
            .contains("raftkv migrate " + data()));
    StandaloneToCluster.Ready ready = migrated();
    assertEquals(state, ready.state());
    assertEquals(1, state.storeId(), "the store keeps its identity");
    assertEquals(12, ready.replayed());
    Path aside = Path.of(nonNull(ready.logAside()));
    assertTrue(Files.exists(aside.resolve("wal-00000000000000000001.log")));
    assertTrue(aside.getFileName().toString().matches("wal\\.migrated-\\d{8}T\\d{6}Z"));
    assertFalse(Files.exists(data().resolve("wal")));
    assertEquals(new SnapshotStore.Opened.Loaded(state), opened());
  }

  private static String nonNull(@Nullable String text) {
    assertNotNull(text);
    return text;
  }

  @Test
  void repeatedMigrationChangesNothing() throws IOException {
    AppliedState state = OfflineData.fill(data(), 5, 0);
    StandaloneToCluster.Ready first = migrated();
    StandaloneToCluster.Ready again = migrated();
    assertEquals(state, again.state());
    assertEquals(first.snapshot(), again.snapshot());
    assertNull(again.logAside());
  }

  @Test
  void interruptedMigrationCanBeRepeated() throws IOException {
    AppliedState state = OfflineData.fill(data(), 5, 0);
    StandaloneToCluster.Ready first = migrated();
    // After an interruption before the last step, both the snapshot and the log are there.
    Files.move(Path.of(nonNull(first.logAside())), data().resolve("wal"));
    Files.writeString(
        data().resolve("snapshots/snapshot-00000000000000000009.rkv.tmp"), "half of one");
    assertEquals(state, OfflineData.start(data())); // a standalone server still starts
    StandaloneToCluster.Ready again = migrated();
    assertEquals(state, again.state());
    assertNotNull(again.logAside());
    assertEquals(new SnapshotStore.Opened.Loaded(state), opened());
  }

  @Test
  void renamingTheLogUndoesTheMigration() throws IOException {
    AppliedState state = OfflineData.fill(data(), 5, 0);
    Path aside = Path.of(nonNull(migrated().logAside()));
    Files.move(aside, data().resolve("wal"));
    assertEquals(state, OfflineData.start(data()));
    AppliedState more = OfflineData.fill(data(), 3, 0);
    assertEquals(state.appliedIndex() + 3, more.appliedIndex());
    assertEquals(more, migrated().state());
  }

  @Test
  void restoredFolderIsReady() throws IOException {
    AppliedState state = OfflineData.fill(data(), 5, 0);
    Path snapshot = Path.of(migrated().snapshot());
    Path restored = folder.resolve("restored");
    assertInstanceOf(
        Restorer.Result.Restored.class,
        Restorer.of(snapshot, restored, DataKeys.none(), Progress.NONE)
            .orElseThrow(AssertionError::new));
    StandaloneToCluster.Ready ready =
        StandaloneToCluster.of(restored, DataKeys.none(), Progress.NONE)
            .orElseThrow(AssertionError::new);
    assertEquals(state.asRestored(), ready.state());
    assertNull(ready.logAside());
  }

  @Test
  void otherFoldersAreRefusedUnchanged() throws IOException {
    assertTrue(refused().contains("there is no folder"));
    Files.createDirectories(data());
    assertTrue(refused().contains("is not a data folder"));
    OfflineData.fill(data(), 0, 0);
    assertTrue(refused().contains("holds no data"));
    OfflineData.fill(data(), 3, 0);
    Files.writeString(data().resolve("member.properties"), "");
    assertTrue(refused().contains("belongs to a node of a cluster already"));
    Files.delete(data().resolve("member.properties"));
    try (Closeable lock = NioFolder.existing(data().resolve("wal")).tryLock("LOCK")) {
      assertNotNull(lock);
      assertTrue(refused().contains("is in use by a running server"));
    }
    Path segment = data().resolve("wal/wal-00000000000000000001.log");
    byte[] bytes = Files.readAllBytes(segment);
    bytes[70] ^= 1;
    Files.write(segment, bytes);
    assertTrue(refused().contains("is corrupt at offset"), List.of(refused()).toString());
  }
}
