package io.raftkv.adapters.storage.wal;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.raftkv.adapters.storage.disk.SimulatedDisk;
import io.raftkv.adapters.storage.segment.DurableMark;
import io.raftkv.adapters.storage.segment.SegmentBytes;
import io.raftkv.adapters.storage.segment.SegmentFile;
import io.raftkv.adapters.storage.snapshot.SnapshotFolder;
import io.raftkv.adapters.storage.snapshot.SnapshotHeader;
import io.raftkv.application.port.log.AppendReply;
import io.raftkv.application.port.log.LogStart;
import io.raftkv.application.port.log.ReplicatedState;
import io.raftkv.domain.command.CommandBatch;
import io.raftkv.domain.command.LogEntry;
import io.raftkv.domain.snapshot.StateImage;
import io.raftkv.domain.state.StateMachine;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;

/** A data folder that a test builds file by file, with checks of what a start does. */
final class CraftedFolder {
  static final int SEGMENT_BYTES = WalOptions.MIN_SEGMENT_BYTES;

  private static final String ADVICE = "; nothing was changed: restore a backup into a new folder";

  private static final WalOptions OPTIONS =
      new WalOptions(SEGMENT_BYTES, true, 1_000_000, false, 0);

  final SimulatedDisk disk = new SimulatedDisk(new SplittableRandom(1));

  /** Returns the short batch of the entry with this index. */
  static CommandBatch batch(long index) {
    return Batches.put((int) index, 20);
  }

  /** Returns the path of a segment, as messages show it. */
  static String path(long firstIndex) {
    return "wal/" + SegmentFile.of(firstIndex).name();
  }

  /** Returns the name of a snapshot. */
  static String snapshotName(long index) {
    return "snapshot-%020d.rkv".formatted(index);
  }

  /** Returns a segment with the short entries from the first to the last. */
  static SegmentBytes entries(long first, long last) {
    SegmentBytes segment = new SegmentBytes(SEGMENT_BYTES, first);
    for (long index = first; index <= last; index++) {
      segment.entry(index, index - 1, batch(index));
    }
    return segment;
  }

  /** Returns the state after the short entries up to this one. */
  static StateMachine stateAt(long index) {
    StateMachine machine = Batches.machine();
    for (long next = 1; next <= index; next++) {
      var _ = machine.apply(new LogEntry(next, batch(next)));
    }
    return machine;
  }

  CraftedFolder file(String folder, String name, byte[] bytes) {
    Map<String, byte[]> files = new TreeMap<>(disk.contents(folder));
    files.put(name, bytes);
    disk.replace(folder, files);
    return this;
  }

  CraftedFolder segment(long firstIndex, byte[] bytes) {
    return file("wal", SegmentFile.of(firstIndex).name(), bytes);
  }

  CraftedFolder mark(long index) throws IOException {
    try (DurableMark mark = DurableMark.open(disk.folder("wal"))) {
      mark.mark(index);
    }
    return this;
  }

  /** Adds a snapshot of the short entries up to this one. */
  CraftedFolder snapshot(long index) throws IOException {
    try (StateImage image = stateAt(index).image()) {
      var _ =
          new SnapshotFolder(disk.folder("snapshots"))
              .writeSeed(image, new SnapshotHeader(image.view(), 1), List.of(), () -> {});
    }
    return this;
  }

  /** Adds the same snapshot with one bit changed at the offset. */
  CraftedFolder badSnapshot(long index, int offset) throws IOException {
    byte[] bytes = snapshot(index).bytes("snapshots", snapshotName(index));
    bytes[offset] ^= 0x10;
    return file("snapshots", snapshotName(index), bytes);
  }

  byte[] bytes(String folder, String name) {
    return disk.contents(folder).getOrDefault(name, new byte[0]);
  }

  OpenedLog.Result open(StateMachine machine) throws IOException {
    return open(new SimulatedWalEnvironment(disk), machine);
  }

  static OpenedLog.Result open(WalEnvironment environment, StateMachine machine)
      throws IOException {
    return OpenedLog.open(
        environment, OPTIONS, WalObserver.NONE, ReplicatedState.of(machine), () -> {});
  }

  /** Checks that a start refuses with this message, followed by the advice, and changes nothing. */
  void assertRefused(String what) throws IOException {
    assertRefusedWith(what + ADVICE);
  }

  /** Checks that a start refuses a file of a later version, and changes nothing. */
  void assertNewer(String what, int format, int newest) throws IOException {
    assertRefusedWith(
        what
            + " was written by a newer RaftKV (format "
            + format
            + ", and this one knows formats up to "
            + newest
            + "); it is not damaged, and nothing was changed: use that version, or a newer one");
  }

  private void assertRefusedWith(String reason) throws IOException {
    Map<String, byte[]> log = disk.contents("wal");
    Map<String, byte[]> snapshots = disk.contents("snapshots");
    OpenedLog.Result.Refused refused =
        assertInstanceOf(OpenedLog.Result.Refused.class, open(Batches.machine()), reason);
    assertEquals(reason, refused.reason());
    assertUnchanged(log, disk.contents("wal"));
    assertUnchanged(snapshots, disk.contents("snapshots"));
    disk.endProcess();
  }

  private static void assertUnchanged(Map<String, byte[]> before, Map<String, byte[]> after) {
    assertEquals(before.keySet(), after.keySet());
    before.forEach((name, bytes) -> assertArrayEquals(bytes, after.get(name), name));
  }

  /**
   * Checks that a start has this result and the state of the short entries. Returns the open log.
   */
  OpenedLog assertReady(LogStart.Ready ready) throws IOException {
    StateMachine machine = Batches.machine();
    OpenedLog.Result.Opened opened =
        assertInstanceOf(OpenedLog.Result.Opened.class, open(machine), ready::toString);
    assertEquals(ready, opened.ready());
    assertEquals(stateAt(ready.lastIndex()).view(), machine.view());
    return opened.log();
  }

  /** Checks the start, appends the next short entry, and checks that another start finds it. */
  void assertStartsAndWrites(LogStart.Ready ready) throws IOException {
    OpenedLog log = assertReady(ready);
    long next = ready.lastIndex() + 1;
    LogWriter.Entry entry = LogWriter.Entry.of(batch(next), disk.keys());
    log.add(entry);
    log.flush();
    assertInstanceOf(AppendReply.Applied.class, entry.reply().join());
    log.close();
    disk.endProcess();
    var _ =
        assertReady(
            new LogStart.Ready(next, ready.snapshotIndex(), next - ready.snapshotIndex(), 0));
    disk.endProcess();
  }
}
