package io.raftkv.adapters.storage.wal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.adapters.storage.recovery.Recovery;
import io.raftkv.adapters.storage.recovery.RecoveryTarget;
import io.raftkv.adapters.storage.segment.DurableMark;
import io.raftkv.adapters.storage.segment.RecordFormat;
import io.raftkv.adapters.storage.segment.SegmentBytes;
import io.raftkv.adapters.storage.segment.SegmentFile;
import io.raftkv.adapters.storage.snapshot.SnapshotFolder;
import io.raftkv.application.port.UnreadableBytesException;
import io.raftkv.application.port.log.LogStart;
import io.raftkv.application.port.log.ReplicatedState;
import io.raftkv.domain.state.StateMachine;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests the rows of the table in docs/storage.md that concern more than one segment. Each folder is
 * built so that only one row applies. The whole message is compared.
 */
final class RecoveryRowsTest {
  /** An offset in the first block of a snapshot, which begins at offset 76. */
  private static final int IN_KEYS = 90;

  private final CraftedFolder folder = new CraftedFolder();

  private List<Long> segments() throws IOException {
    return SegmentFile.list(folder.disk.folder("wal")).stream()
        .map(SegmentFile::firstIndex)
        .toList();
  }

  private static String bad(long index) {
    return "snapshots/"
        + CraftedFolder.snapshotName(index)
        + " is corrupt at offset 76: the checksum of a block does not match";
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "wal-.log",
        "wal-x.log",
        "wal-00000000000000000000.log",
        "wal-0000000000000000003.log",
        "wal-000000000000000000003.log",
        "wal-99999999999999999999.log",
        "wal-0000000000000000000x.log"
      })
  void row2RefusesAnInvalidSegmentName(String name) throws IOException {
    folder.segment(1, CraftedFolder.entries(1, 2).bytes());
    folder.file("wal", name, CraftedFolder.entries(3, 3).bytes());
    folder.assertRefused("wal/" + name + " is not the name of a segment");
  }

  @ParameterizedTest
  @ValueSource(strings = {"wal.log", "wal-x", "x-00000000000000000003.log", "wal-x.log.old"})
  void row2IgnoresOtherFiles(String name) throws IOException {
    folder.segment(1, CraftedFolder.entries(1, 2).bytes()).file("wal", name, new byte[] {1});
    folder.assertStartsAndWrites(new LogStart.Ready(2, 0, 2, 0));
    assertEquals(1, folder.bytes("wal", name).length);
  }

  @Test
  void row3StartsWithEmptyFolders() throws IOException {
    folder.assertStartsAndWrites(new LogStart.Ready(0, 0, 0, 0));
    assertEquals(List.of(1L), segments());
  }

  @Test
  void row6UsesTheWholeLogIfAllSnapshotsAreBad() throws IOException, UnreadableBytesException {
    folder.segment(1, CraftedFolder.entries(1, 6).bytes()).mark(6);
    folder.badSnapshot(2, IN_KEYS).badSnapshot(4, IN_KEYS);
    StateMachine machine = Batches.machine();
    Recovery.Result.Recovered recovered =
        assertInstanceOf(
            Recovery.Result.Recovered.class,
            new Recovery(
                    folder.disk.folder("wal"),
                    new SnapshotFolder(folder.disk.folder("snapshots")),
                    RecoveryTarget.of(ReplicatedState.of(machine), null))
                .run());
    assertEquals(
        List.of(bad(4), bad(2)), recovered.skipped().stream().map(one -> one.reason()).toList());
    folder.assertStartsAndWrites(new LogStart.Ready(6, 0, 6, 0));
    assertEquals(
        Set.of(CraftedFolder.snapshotName(2) + ".bad", CraftedFolder.snapshotName(4) + ".bad"),
        folder.disk.contents("snapshots").keySet());
  }

  @Test
  void row7RefusesBadSnapshotsAndAShortenedLog() throws IOException {
    folder.segment(5, CraftedFolder.entries(5, 6).bytes()).mark(6);
    folder.badSnapshot(4, IN_KEYS).badSnapshot(5, IN_KEYS);
    folder.assertRefused("entries 1 to 4 are missing in wal/; " + bad(5) + "; " + bad(4));
  }

  @Test
  void row8RefusesBadSnapshotsWithoutALog() throws IOException {
    folder.badSnapshot(4, IN_KEYS).badSnapshot(5, IN_KEYS);
    String what = "there is no other snapshot, and no log; " + bad(5) + "; " + bad(4);
    folder.assertRefused(what);
    folder.segment(1, new SegmentBytes(CraftedFolder.SEGMENT_BYTES, 1).bytes());
    folder.assertRefused(what);
  }

  @Test
  void row10RefusesIfTheNextEntryIsMissing() throws IOException {
    folder.segment(5, CraftedFolder.entries(5, 6).bytes());
    folder.assertRefused("entries 1 to 4 are missing in wal/");
    folder.snapshot(3);
    folder.assertRefused("entries 4 to 4 are missing in wal/");
    folder.snapshot(4);
    folder.assertStartsAndWrites(new LogStart.Ready(6, 4, 2, 0));
  }

  @Test
  void row11RefusesAGapBetweenSegments() throws IOException {
    folder.segment(1, CraftedFolder.entries(1, 2).footer(3).bytes());
    folder.segment(6, CraftedFolder.entries(6, 6).bytes());
    folder.assertRefused("entries 3 to 5 are missing in wal/");
  }

  @Test
  void row11RefusesOverlappingSegments() throws IOException {
    folder.segment(1, CraftedFolder.entries(1, 2).footer(3).bytes());
    folder.segment(2, CraftedFolder.entries(2, 3).bytes()).mark(3);
    folder.assertRefused(
        CraftedFolder.path(2) + " begins with entry 2, and the segment before it ends behind that");
  }

  @Test
  void row12SkipsSegmentsThatTheSnapshotCovers() throws IOException {
    folder.segment(1, new byte[1]).segment(3, CraftedFolder.entries(3, 6).bytes()).snapshot(2);
    folder.assertStartsAndWrites(new LogStart.Ready(6, 2, 4, 0));
    folder.file("snapshots", CraftedFolder.snapshotName(2), new byte[1]);
    folder.assertRefused(
        CraftedFolder.path(1)
            + " is corrupt at offset 0: the file is shorter than a segment header; snapshots/"
            + CraftedFolder.snapshotName(2)
            + " is corrupt at offset 1: it ends in the middle of the header");
  }

  @ParameterizedTest
  @ValueSource(longs = {0, 7, 9})
  void row27ContinuesAfterASnapshotThatCoversTheLostEnd(long mark) throws IOException {
    folder.segment(1, CraftedFolder.entries(1, 7).bytes()).snapshot(9).mark(mark);
    folder.assertStartsAndWrites(new LogStart.Ready(9, 9, 0, 0));
    assertEquals(List.of(1L, 10L), segments());
  }

  @Test
  void row27AppliesToATornEndToo() throws IOException {
    SegmentBytes segment = CraftedFolder.entries(1, 6);
    folder.segment(1, segment.recordHeader(7, 7).zeroed(segment.position() + 4, 20)).snapshot(9);
    folder.assertRefused(
        CraftedFolder.path(1)
            + " is corrupt at offset "
            + segment.position()
            + ": the header of entry 7 is damaged");
    folder.segment(1, segment.entry(7, 6, Batches.put(7, 1_500)).zeroed(1_024, 512));
    folder.assertStartsAndWrites(new LogStart.Ready(9, 9, 0, 0));
    assertEquals(List.of(1L, 10L), segments());
  }

  @Test
  void row27DoesNotApplyIfTheLogReachesTheSnapshot() throws IOException {
    folder.segment(1, CraftedFolder.entries(1, 9).bytes()).snapshot(9).mark(9);
    folder.assertStartsAndWrites(new LogStart.Ready(9, 9, 0, 0));
    assertEquals(List.of(1L), segments());
  }

  @Test
  void row28RefusesALogThatEndsBeforeTheMark() throws IOException {
    folder.segment(1, CraftedFolder.entries(1, 7).footer(8).bytes()).mark(8);
    folder.assertRefused("entries 8 to 8 are missing in wal/");
    folder.mark(10).snapshot(9); // the snapshot holds entries 8 and 9
    folder.assertRefused("entries 10 to 10 are missing in wal/");
    folder.snapshot(10);
    folder.assertStartsAndWrites(new LogStart.Ready(10, 10, 0, 0));
  }

  @Test
  void row28RefusesALogThatEndsBeforeABadSnapshot() throws IOException {
    folder.segment(1, CraftedFolder.entries(1, 4).bytes()).snapshot(2).badSnapshot(6, IN_KEYS);
    folder.assertRefused("entries 5 to 6 are missing in wal/; " + bad(6));
  }

  @Test
  void row28RefusesAMissingLog() throws IOException {
    folder.mark(3);
    folder.assertRefused("entries 1 to 3 are missing in wal/");
  }

  /** Marks two entries, which fills both slots. */
  private CraftedFolder marked(long first, long second) throws IOException {
    try (DurableMark mark = DurableMark.open(folder.disk.folder("wal"))) {
      mark.mark(first);
      mark.mark(second);
    }
    return folder;
  }

  /** Returns the offset after six entries. */
  private static int end() {
    return CraftedFolder.entries(1, 6).position();
  }

  private void flipMark(int offset) {
    byte[] bytes = folder.bytes("wal", DurableMark.NAME);
    bytes[offset] ^= 0x10;
    folder.file("wal", DurableMark.NAME, bytes);
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 7, 8, 15, 16, 19})
  void row29UsesTheOtherSlot(int offset) throws IOException, UnreadableBytesException {
    folder.segment(1, CraftedFolder.entries(1, 6).bytes());
    marked(6, 7);
    folder.assertRefused(
        CraftedFolder.path(1)
            + " is corrupt at offset "
            + end()
            + ": entries 7 to 7 are gone, which had been made durable");
    flipMark(512 + offset);
    assertEquals(6, DurableMark.read(folder.disk.folder("wal")));
    folder.assertStartsAndWrites(new LogStart.Ready(6, 0, 6, 0));
  }

  @Test
  void row29AcceptsABadFirstSlot() throws IOException {
    folder.segment(1, CraftedFolder.entries(1, 6).bytes());
    marked(8, 7); // the larger mark counts, in either slot
    String what = CraftedFolder.path(1) + " is corrupt at offset " + end() + ": entries 7 to ";
    folder.assertRefused(what + "8 are gone, which had been made durable");
    flipMark(8);
    folder.assertRefused(what + "7 are gone, which had been made durable");
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 512})
  void row29WritesTheNextMarkToTheBadSlot(int offset) throws IOException, UnreadableBytesException {
    marked(6, 7);
    flipMark(offset);
    byte[] damaged = folder.bytes("wal", DurableMark.NAME);
    try (DurableMark mark = DurableMark.open(folder.disk.folder("wal"))) {
      mark.mark(8);
    }
    byte[] marked = folder.bytes("wal", DurableMark.NAME);
    int good = 512 - offset;
    assertEquals(0, Arrays.compare(damaged, good, good + 512, marked, good, good + 512));
    assertEquals(8, DurableMark.read(folder.disk.folder("wal")));
  }

  @Test
  void row29IgnoresASlotWithAWrongMagic() throws IOException, UnreadableBytesException {
    marked(6, 7);
    byte[] bytes = folder.bytes("wal", DurableMark.NAME);
    bytes[512] ^= 1;
    ByteBuffer slot = ByteBuffer.wrap(bytes);
    slot.putInt(512 + 16, RecordFormat.crc(slot, 512, 16)); // only the magic is wrong
    folder.file("wal", DurableMark.NAME, bytes);
    assertEquals(6, DurableMark.read(folder.disk.folder("wal")));
  }

  @Test
  void markSurvivesAPowerLoss() throws IOException, UnreadableBytesException {
    for (long index = 1; index <= 20; index++) {
      folder.mark(index);
      folder.disk.losePowerAndReturn();
      assertEquals(index, DurableMark.read(folder.disk.folder("wal")));
    }
  }

  @Test
  void row30StartsWithoutAMark() throws IOException, UnreadableBytesException {
    folder.segment(1, CraftedFolder.entries(1, 6).bytes());
    folder.assertStartsAndWrites(new LogStart.Ready(6, 0, 6, 0));
    assertEquals(7, DurableMark.read(folder.disk.folder("wal")));
    assertEquals(1_024, folder.bytes("wal", DurableMark.NAME).length);
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 20, 511})
  void row30IgnoresAShortMark(int length) throws IOException, UnreadableBytesException {
    folder.segment(1, CraftedFolder.entries(1, 6).bytes());
    marked(8, 7);
    byte[] marked = folder.bytes("wal", DurableMark.NAME);
    folder.file("wal", DurableMark.NAME, Arrays.copyOf(marked, length));
    folder.assertStartsAndWrites(new LogStart.Ready(6, 0, 6, 0));
    assertEquals(7, DurableMark.read(folder.disk.folder("wal")));
  }

  @Test
  void row30IgnoresAMarkWithTwoBadSlots() throws IOException, UnreadableBytesException {
    folder.segment(1, CraftedFolder.entries(1, 6).bytes());
    marked(8, 7);
    flipMark(9);
    flipMark(512 + 9);
    folder.assertStartsAndWrites(new LogStart.Ready(6, 0, 6, 0));
    assertEquals(7, DurableMark.read(folder.disk.folder("wal")));
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 512, 1_024})
  void row35RefusesADamagedMarkWithATornOrMissingEnd(int length) throws IOException {
    marked(6, 7);
    flipMark(512 + 9);
    folder.file(
        "wal", DurableMark.NAME, Arrays.copyOf(folder.bytes("wal", DurableMark.NAME), length));
    String what =
        "wal/durable.mark is damaged, and the log may have lost acknowledged entries after entry 6 (removing that file gives them up)";
    folder.segment(1, CraftedFolder.entries(1, 6).footer(7).bytes()).assertRefused(what);
    byte[] torn = CraftedFolder.entries(1, 6).bytes();
    torn[end() + 600] = 1;
    folder.segment(1, torn).assertRefused(what);
    folder.disk.folder("wal").delete(DurableMark.NAME);
    folder.assertStartsAndWrites(new LogStart.Ready(6, 0, 6, 601));
  }

  @Test
  void row5SkipsAnUnreadableSnapshot() throws IOException {
    folder.segment(1, CraftedFolder.entries(1, 4).bytes()).snapshot(1).snapshot(2).mark(4);
    String newest = CraftedFolder.snapshotName(2);
    OpenedLog.Result.Opened opened =
        assertInstanceOf(
            OpenedLog.Result.Opened.class,
            CraftedFolder.open(
                new UnreadableWalEnvironment(folder, newest, badDisk()), Batches.machine()));
    assertEquals(new LogStart.Ready(4, 1, 3, 0), opened.ready());
    assertEquals(
        Set.of(CraftedFolder.snapshotName(1), newest + ".bad"),
        folder.disk.contents("snapshots").keySet());
  }

  @ParameterizedTest
  @ValueSource(strings = {"wal-00000000000000000003.log", "durable.mark"})
  void row31FailsOnAnUnreadableFile(String name) throws IOException {
    folder.segment(1, CraftedFolder.entries(1, 2).footer(3).bytes());
    folder.segment(3, CraftedFolder.entries(3, 4).bytes()).snapshot(2).mark(4);
    IOException thrown =
        assertThrows(
            IOException.class,
            () ->
                CraftedFolder.open(
                    new UnreadableWalEnvironment(folder, name, badDisk()), Batches.machine()));
    assertTrue(thrown.toString().contains("Input/output error"), thrown::toString);
    folder.assertStartsAndWrites(new LogStart.Ready(4, 2, 2, 0)); // the folder is unlocked
  }

  @Test
  void row33FailsWithoutThePermissionToReadASnapshot() throws IOException {
    folder.segment(1, CraftedFolder.entries(1, 4).bytes()).snapshot(1).snapshot(2).mark(4);
    String newest = CraftedFolder.snapshotName(2);
    UnreadableWalEnvironment denied =
        new UnreadableWalEnvironment(folder, newest, new AccessDeniedException(newest));
    assertThrows(AccessDeniedException.class, () -> CraftedFolder.open(denied, Batches.machine()));
    IOException limit = new FileSystemException(newest, null, "Too many open files");
    UnreadableWalEnvironment limited = new UnreadableWalEnvironment(folder, newest, limit);
    assertThrows(FileSystemException.class, () -> CraftedFolder.open(limited, Batches.machine()));
    folder.assertStartsAndWrites(new LogStart.Ready(4, 2, 2, 0)); // the snapshot has its name
  }

  private static IOException badDisk() {
    return new IOException("Input/output error");
  }

  @Test
  void row35RefusesAZeroedMarkWithATornEnd() throws IOException {
    marked(6, 7).file("wal", DurableMark.NAME, new byte[1_024]);
    assertEquals(
        -1, DurableMark.firstBadSlot(folder.disk.folder("wal")), "as in a new folder of 1.1.0");
    byte[] torn = CraftedFolder.entries(1, 6).bytes();
    torn[end() + 600] = 1;
    folder
        .segment(1, torn)
        .assertRefused(
            "wal/durable.mark is damaged, and the log may have lost acknowledged entries after entry 6 (removing that file gives them up)");
  }
}
