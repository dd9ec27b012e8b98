package io.raftkv.adapters.storage.wal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotNull;

import io.raftkv.adapters.storage.recovery.HistoryReplay;
import io.raftkv.adapters.storage.segment.SegmentBytes;
import io.raftkv.adapters.storage.snapshot.SnapshotFolder;
import io.raftkv.adapters.storage.snapshot.Snapshotter;
import io.raftkv.application.port.log.LogPrefix;
import io.raftkv.application.port.log.LogStart;
import io.raftkv.application.port.log.ReplicatedState;
import io.raftkv.domain.command.LogEntry;
import io.raftkv.domain.state.StateMachine;
import java.io.IOException;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** A restarted server has the history that its older snapshot and its log still hold. */
final class HistoryReplayTest {
  private final CraftedFolder folder = new CraftedFolder();

  /**
   * Starts a server that must come to entry 8, and returns the revision where its history begins.
   */
  private long floorAfterStart(long snapshot) throws IOException {
    StateMachine machine = Batches.machine();
    OpenedLog.Result.Opened opened =
        assertInstanceOf(OpenedLog.Result.Opened.class, folder.open(machine));
    assertEquals(new LogStart.Ready(8, snapshot, 8 - snapshot, 0), opened.ready());
    assertEquals(CraftedFolder.stateAt(8).view(), machine.view());
    long floor = machine.history().floor();
    assertEquals(floor, machine.keySpace().floor());
    for (long revision = floor + 1; revision <= 8; revision++) {
      assertNotNull(machine.history().at(revision));
    }
    opened.log().close();
    folder.disk.endProcess();
    return floor;
  }

  @Test
  void historyBeginsAtTheOlderSnapshot() throws IOException {
    folder.segment(1, CraftedFolder.entries(1, 4).footer(5).bytes());
    folder.segment(5, CraftedFolder.entries(5, 8).bytes()).snapshot(2).snapshot(6);
    assertEquals(2, floorAfterStart(6));
  }

  @Test
  void historyBeginsWithTheStoreIfTheLogDoes() throws IOException {
    folder.segment(1, CraftedFolder.entries(1, 8).bytes()).snapshot(6);
    assertEquals(0, floorAfterStart(6));
  }

  @Test
  void historyBeginsAtTheNewestSnapshotIfTheLogBeforeIsGone() throws IOException {
    folder.segment(5, CraftedFolder.entries(5, 8).bytes()).snapshot(2).snapshot(6);
    assertEquals(6, floorAfterStart(6));
  }

  @Test
  void damagedLogBeforeTheNewestSnapshotDoesNoHarm() throws IOException {
    byte[] damaged = CraftedFolder.entries(1, 4).footer(5).bytes();
    damaged[200] ^= 1;
    folder.segment(1, damaged);
    folder.segment(5, CraftedFolder.entries(5, 8).bytes()).snapshot(2).snapshot(6);
    assertEquals(6, floorAfterStart(6));
  }

  /** Objects of Kubernetes have 10 KB, so that 20,000 writes take more than 200 MB in the log. */
  @Test
  void historyDoesNotDependOnTheSizeOfTheValues() throws IOException {
    folder.snapshot(2).snapshot(6);
    LogPrefix longLog =
        new LogPrefix() {
          @Override
          public boolean reachBackTo(long first, long last, long bytes) {
            return bytes >= 2 * Snapshotter.longestInterval(0);
          }

          @Override
          public void read(long first, long last, Consumer<LogEntry> into) {
            for (long index = first; index <= last; index++) {
              into.accept(new LogEntry(index, CraftedFolder.batch(index)));
            }
          }
        };
    StateMachine machine = Batches.machine();
    SnapshotFolder snapshots = new SnapshotFolder(folder.disk.folder("snapshots"));
    assertNotNull(new HistoryReplay(snapshots, ReplicatedState.of(machine), longLog).run());
    assertEquals(2, machine.history().floor());
  }

  /** The newest snapshot decides what the state is, even against the log. */
  @Test
  void otherEntriesBeforeTheNewestSnapshotAreNotUsed() throws IOException {
    SegmentBytes other = new SegmentBytes(CraftedFolder.SEGMENT_BYTES, 1);
    for (long index = 1; index <= 4; index++) {
      other.entry(index, index - 1, CraftedFolder.batch(index + 9));
    }
    folder.segment(1, other.footer(5).bytes());
    folder.segment(5, CraftedFolder.entries(5, 8).bytes()).snapshot(2).snapshot(6);
    assertEquals(6, floorAfterStart(6));
  }

  @Test
  void damagedOlderSnapshotCostsOnlyTheHistory() throws IOException {
    folder.segment(1, CraftedFolder.entries(1, 8).bytes()).badSnapshot(2, 100).snapshot(6);
    assertEquals(6, floorAfterStart(6));
  }
}
