package io.raftkv.adapters.storage.snapshot;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.adapters.storage.disk.Folder;
import io.raftkv.adapters.storage.disk.IncrementalDelete;
import io.raftkv.adapters.storage.disk.SimulatedDisk;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.CommandBatch;
import io.raftkv.domain.command.LogEntry;
import io.raftkv.domain.command.Precondition;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.Value;
import io.raftkv.domain.mvcc.Retention;
import io.raftkv.domain.snapshot.StateImage;
import io.raftkv.domain.state.ChangeListener;
import io.raftkv.domain.state.StateMachine;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** Removes files that are larger than one step of a removal. */
final class RemovalTest {
  private static final int MIB = 1 << 20;

  private final SimulatedDisk disk = new SimulatedDisk(new SplittableRandom(1));
  private final SnapshotFolder snapshots = new SnapshotFolder(disk.folder("snapshots"));
  private final StateMachine machine = new StateMachine(new Retention(0, 0), ChangeListener.NONE);
  private long index;

  private SnapshotFolder.Stored snapshot() throws IOException {
    for (int i = 0; i < 3; i++) {
      Command put =
          new Command.Put(
              Key.of("k" + i),
              Value.wrap(new byte[MIB + (int) index]),
              Command.NO_DEADLINE,
              Precondition.NONE);
      var _ = machine.apply(new LogEntry(++index, new CommandBatch(1, List.of(put))));
    }
    try (StateImage image = machine.image()) {
      return snapshots.writeSeed(image, new SnapshotHeader(image.view(), 1), List.of(), () -> {});
    }
  }

  @Test
  void openSnapshotStaysReadableAfterItsRemoval() throws IOException {
    SnapshotFolder.Stored first = snapshot();
    long firstBytes = snapshots.bytes(first);
    assertTrue(snapshots.bytes(snapshot()) > 3 * MIB);
    try (InputStream reading = snapshots.open(first)) {
      SnapshotFolder.Stored third = snapshot();
      snapshots.keepNewest(1);
      assertEquals(List.of(third), snapshots.newestFirst());
      assertEquals(1, disk.contents("snapshots").size());
      assertEquals(firstBytes, reading.readAllBytes().length);
    }
  }

  @Test
  void crashDuringRemovalLeavesOnlyTheTemporaryName() throws IOException {
    TreeSet<Integer> lengths = new TreeSet<>();
    for (int crash = 0; crash < 14; crash++) {
      disk.replace("wal", Map.of());
      Folder folder = disk.folder("wal");
      try (var file = folder.create("a.tmp")) {
        file.write(ByteBuffer.allocate(5 * MIB), 0);
        file.sync();
      }
      folder.sync();
      disk.failPowerAfter(crash);
      try {
        IncrementalDelete.remove(folder, "a.tmp");
      } catch (IOException e) {
        assertTrue(disk.isOff(), e::toString);
      }
      disk.losePowerAndReturn();
      Map<String, byte[]> left = disk.contents("wal");
      assertTrue(left.isEmpty() || left.keySet().equals(Set.of("a.tmp")));
      left.values().forEach(bytes -> lengths.add(bytes.length / MIB));
    }
    assertEquals(new TreeSet<>(List.of(1, 3, 5)), lengths);
  }
}
