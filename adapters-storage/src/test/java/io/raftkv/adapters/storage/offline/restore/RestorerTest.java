package io.raftkv.adapters.storage.offline.restore;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.adapters.storage.cipher.DataKeys;
import io.raftkv.adapters.storage.directory.Purpose;
import io.raftkv.adapters.storage.disk.SimulatedDisk;
import io.raftkv.adapters.storage.offline.OfflineData;
import io.raftkv.adapters.storage.offline.Progress;
import io.raftkv.adapters.storage.offline.ToolResult;
import io.raftkv.adapters.storage.wal.SampleLog;
import io.raftkv.domain.hash.AppliedState;
import java.io.ByteArrayInputStream;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A restore creates the whole data folder or leaves no data in it, whatever fails. */
final class RestorerTest {
  private static final int SEEDS = 20;

  private byte[] snapshot = {};
  private AppliedState held =
      new AppliedState(0, 0, 0, 0, 0, new io.raftkv.domain.hash.StateDigest(0, 0));

  @TempDir Path folder;

  @BeforeEach
  void fill() throws IOException {
    SimulatedDisk disk = new SimulatedDisk(new SplittableRandom(1));
    SampleLog.fill(disk);
    Map.Entry<String, byte[]> newest = new TreeMap<>(disk.contents("snapshots")).lastEntry();
    snapshot = newest.getValue();
    disk.replace("wal", Map.of());
    disk.replace("snapshots", Map.of(newest.getKey(), snapshot));
    held = started(disk);
    assertEquals(SampleLog.NEWER, held.appliedIndex());
  }

  private static AppliedState started(SimulatedDisk disk) throws IOException {
    return assertInstanceOf(SampleLog.Start.Started.class, SampleLog.start(disk)).view();
  }

  private static InputStream source(byte[] bytes) {
    return new ByteArrayInputStream(bytes);
  }

  private ToolResult<Restorer.Result> restore(SimulatedDisk disk) throws IOException {
    return OfflineData.locked(
        disk.folder("wal"),
        disk.folder("snapshots"),
        Purpose.RESTORE,
        locked -> Restorer.adopt(locked, "backup", source(snapshot), true));
  }

  @Test
  void powerLossLeavesNothingOrTheWholeState() throws IOException {
    int nothing = 0;
    int whole = 0;
    for (int seed = 0; seed < SEEDS; seed++) {
      boolean ended = false;
      for (int operations = 0; !ended; operations++) {
        SimulatedDisk disk = new SimulatedDisk(new SplittableRandom(seed * 1000L + operations));
        String what = "seed " + seed + ", power off at operation " + operations;
        disk.failPowerAfter(operations);
        try {
          ended = restore(disk) instanceof ToolResult.Done;
        } catch (IOException e) {
          assertTrue(disk.isOff(), what + ": " + e);
        }
        disk.losePowerAndReturn();
        Map<String, byte[]> left = disk.contents("snapshots");
        AppliedState view = started(disk);
        assertTrue(
            view.appliedIndex() == 0 || view.equals(held.asRestored()), () -> what + ": " + view);
        assertTrue(!disk.isOff() && (!ended || view.equals(held.asRestored())), what);
        if (view.appliedIndex() == 0) {
          nothing++;
        } else {
          whole++;
        }
        assertRepeatable(left, what);
      }
    }
    assertTrue(nothing > SEEDS && whole >= SEEDS, nothing + " and " + whole);
  }

  /**
   * Repeats an interrupted restore, which succeeds or reports that the folder is already restored.
   */
  private void assertRepeatable(Map<String, byte[]> left, String what) throws IOException {
    SimulatedDisk disk = new SimulatedDisk(new SplittableRandom(1));
    disk.replace("snapshots", left);
    disk.replace("wal", Map.of("LOCK", new byte[0]));
    switch (restore(disk)) {
      case ToolResult.Done(Restorer.Result.FromShards other) -> throw new AssertionError(other);
      case ToolResult.Done(Restorer.Result.Restored restored) -> {
        assertEquals(snapshot.length, restored.bytes(), what);
        assertEquals(1, disk.contents("snapshots").size(), what);
      }
      case ToolResult.Refused(String reason) ->
          assertTrue(
              reason.endsWith("start the server with it, or restore into a new folder"), what);
    }
    disk.endProcess();
    assertEquals(held.asRestored(), started(disk), what);
  }

  @Test
  void fullDiskLeavesNoData() throws IOException {
    SimulatedDisk disk = new SimulatedDisk(new SplittableRandom(1));
    disk.capacity(snapshot.length - 100);
    assertThrows(IOException.class, () -> restore(disk));
    assertEquals(Map.of(), disk.contents("snapshots"));
    disk.capacity(Long.MAX_VALUE);
    assertInstanceOf(
        Restorer.Result.Restored.class, restore(disk).orElseThrow(AssertionError::new));
  }

  @Test
  void fileIsVerifiedBeforeAnythingIsWritten() throws IOException {
    Path file = folder.resolve("backup.rkv");
    Path target = folder.resolve("data");
    for (int offset = 0; offset < snapshot.length; offset += 7) {
      byte[] flipped = snapshot.clone();
      flipped[offset] ^= 1;
      for (byte[] bad : List.of(flipped, Arrays.copyOf(snapshot, offset))) {
        Files.write(file, bad);
        ToolResult.Refused<?> refused =
            assertInstanceOf(
                ToolResult.Refused.class,
                Restorer.of(file, target, DataKeys.none(), Progress.NONE),
                "at " + offset);
        assertTrue(
            refused.reason().startsWith(file + " is not a whole snapshot: at offset "),
            refused.reason());
        assertFalse(Files.exists(target));
      }
    }
    Files.write(file, Arrays.copyOf(snapshot, snapshot.length + 1));
    assertInstanceOf(
        ToolResult.Refused.class, Restorer.of(file, target, DataKeys.none(), Progress.NONE));
    assertFalse(Files.exists(target));
    assertThrows(
        NoSuchFileException.class,
        () -> Restorer.of(folder.resolve("none"), target, DataKeys.none(), Progress.NONE));
    assertFalse(Files.exists(target));
  }

  @Test
  void damagedStreamLeavesNoSnapshot() throws IOException {
    Path target = folder.resolve("data");
    byte[] bad = snapshot.clone();
    bad[bad.length - 1] ^= 1;
    ToolResult.Refused<?> refused =
        assertInstanceOf(
            ToolResult.Refused.class,
            Restorer.of(
                new ByteArrayInputStream(bad), "there", target, DataKeys.none(), Progress.NONE));
    assertTrue(refused.reason().startsWith("there is not a whole snapshot: at offset "));
    try (Stream<Path> files = Files.list(target.resolve("snapshots"))) {
      assertEquals(0, files.count());
    }
    Restorer.Result.Restored restored =
        assertInstanceOf(
            Restorer.Result.Restored.class,
            Restorer.of(
                    new ByteArrayInputStream(snapshot),
                    "there",
                    target,
                    DataKeys.none(),
                    Progress.NONE)
                .orElseThrow(AssertionError::new));
    assertEquals(snapshot.length, Files.size(Path.of(restored.file())));
    assertEquals(SampleLog.NEWER, restored.summary().index());
    assertEquals(held.hash(), restored.summary().hash());
    Restorer.Result.Restored onTrial =
        assertInstanceOf(
            Restorer.Result.Restored.class,
            Restorer.onTrial(
                    new ByteArrayInputStream(snapshot),
                    "there",
                    folder.resolve("trial"),
                    DataKeys.none(),
                    Progress.NONE)
                .orElseThrow(AssertionError::new));
    assertArrayEquals(snapshot, Files.readAllBytes(Path.of(onTrial.file())), "as it was");
  }

  @Test
  void nonEmptyFolderIsRefusedUnchanged() throws IOException {
    Path file = Files.write(folder.resolve("backup.rkv"), snapshot);
    for (String occupant :
        List.of(
            "notes.txt",
            "wal/durable.mark",
            "wal/wal-00000000000000000001.log",
            "other/x",
            "snapshots/snapshot-00000000000000000004.rkv.bad",
            "lost+found2/x")) {
      Path target = Files.createTempDirectory(folder, "data");
      Path path = target.resolve(occupant);
      Files.createDirectories(path.getParent());
      Files.createFile(path);
      ToolResult.Refused<?> refused =
          assertInstanceOf(
              ToolResult.Refused.class, Restorer.of(file, target, DataKeys.none(), Progress.NONE));
      String first =
          occupant.startsWith("wal/") || occupant.startsWith("snap")
              ? occupant
              : occupant.replaceFirst("/.*", "/");
      assertEquals(
          target
              + " is not empty: "
              + first
              + " lies there; nothing was changed: restore into a new folder",
          refused.reason());
      try (Stream<Path> files = Files.walk(target)) {
        assertEquals(1, files.filter(Files::isRegularFile).count());
      }
    }
  }

  @Test
  void foldersWithoutDataCanBeRestoredInto() throws IOException {
    Path file = Files.write(folder.resolve("backup.rkv"), snapshot);
    Path target = folder.resolve("data");
    Files.createDirectories(target.resolve("lost+found"));
    Files.createDirectories(target.resolve("wal"));
    Files.createDirectories(target.resolve("snapshots"));
    Files.createFile(target.resolve("wal/LOCK"));
    Path unfinished = target.resolve("snapshots/snapshot-adopted.rkv.tmp");
    Files.write(unfinished, Arrays.copyOf(snapshot, 100));
    assertInstanceOf(
        Restorer.Result.Restored.class,
        Restorer.of(file, target, DataKeys.none(), Progress.NONE).orElseThrow(AssertionError::new));
    assertFalse(Files.exists(unfinished));
    ToolResult.Refused<?> again =
        assertInstanceOf(
            ToolResult.Refused.class, Restorer.of(file, target, DataKeys.none(), Progress.NONE));
    assertTrue(again.reason().contains("holds a snapshot already"), again.reason());
  }

  @Test
  void folderInUseIsRefused() throws IOException {
    SimulatedDisk disk = new SimulatedDisk(new SplittableRandom(1));
    try (Closeable lock = disk.folder("wal").tryLock("LOCK")) {
      assertNotNull(lock);
      ToolResult.Refused<?> refused = assertInstanceOf(ToolResult.Refused.class, restore(disk));
      assertTrue(refused.reason().startsWith("data is in use by "), refused.reason());
    }
  }

  @Test
  void theShardsOfAnInterruptedRestoreDoNotOutlastAnother() throws IOException {
    Path file = Files.write(folder.resolve("backup.rkv"), snapshot);
    Path shard = Files.createDirectories(folder.resolve("data/shards/1"));
    Files.createDirectory(folder.resolve("data/restoring"));
    assertInstanceOf(
        Restorer.Result.Restored.class,
        Restorer.of(file, folder.resolve("data"), DataKeys.none(), Progress.NONE)
            .orElseThrow(AssertionError::new));
    assertFalse(Files.exists(shard));
  }
}
