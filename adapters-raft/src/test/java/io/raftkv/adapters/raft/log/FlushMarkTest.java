package io.raftkv.adapters.raft.log;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.mockito.Mockito.CALLS_REAL_METHODS;
import static org.mockito.Mockito.inOrder;
import static org.mockito.Mockito.mockStatic;

import io.raftkv.adapters.raft.support.DurableFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Arrays;
import java.util.List;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The mark shows at a start which entries are missing. */
final class FlushMarkTest {
  @TempDir private Path group;
  private Path log = Path.of("");
  private Path file = Path.of("");

  @BeforeEach
  void begin() {
    log = group.resolve("current");
    file = group.resolve("flushed");
  }

  private static LogPosition at(long term, long index) {
    return new LogPosition(term, index);
  }

  private LogPosition missing(long term, long index) throws IOException {
    return StoredLogs.read(log).missing(at(term, index));
  }

  private void mark(LogPosition flushed, LogPosition required) throws IOException {
    FlushMark.create(group, flushed, required).close();
  }

  @Test
  void onlyAnOldOrUnfinishedLogMayLackItsMark() throws IOException {
    assertEquals(LogPosition.UNKNOWN, missing(1, 1));
    assertEquals(
        -1, StoredLog.read(log, StoredLogs.PENDING.withLogCreated(), false, -1).acknowledged());
    assertEquals(-1, StoredLog.read(log, StoredLogs.PENDING, true, -1).acknowledged());

    Files.write(
        Files.createDirectory(log).resolve("log_0-0"),
        LogBytes.segment().configuration(1, 0).bytes());
    assertEquals(Long.MAX_VALUE, StoredLog.read(log, StoredLogs.PENDING, true, -1).acknowledged());
  }

  @Test
  void anythingMayBeMissingIfTheMarkIsDamaged() throws IOException {
    mark(at(2, 3), LogPosition.NONE);
    byte[] sound = Files.readAllBytes(file);
    for (int i = 0; i < sound.length; i++) {
      byte[] flipped = sound.clone();
      flipped[i] ^= 1;
      for (byte[] damaged : List.of(flipped, new byte[i + 1], Arrays.copyOf(sound, i % 48))) {
        Files.write(file, damaged);
        assertEquals(LogPosition.UNKNOWN, missing(2, 3), "byte " + i);
      }
    }
  }

  @Test
  void logThatEndsBeforeTheLastFlushHasLostItsEnd() throws IOException {
    try (FlushMark mark = FlushMark.create(group, at(2, 7), LogPosition.NONE)) {
      assertEquals(LogPosition.NONE, missing(2, 7));
      mark.flushed(at(2, 9));
      assertEquals(at(2, 9), missing(2, 8));
      assertEquals(LogPosition.NONE, missing(2, 9));
      assertEquals(LogPosition.NONE, missing(2, 10)); // on disk, but not yet in the mark
      mark.lower(at(3, 4));
      assertEquals(LogPosition.NONE, missing(2, 4));
    }
  }

  /** A leader sends old entries in its own term, and the mark holds the leader's term. */
  @Test
  void entryOfAnEarlierTermIsNotMissing() throws IOException {
    mark(at(5, 9), LogPosition.NONE);
    assertEquals(LogPosition.NONE, missing(3, 9));
  }

  @Test
  void requiredEntryStaysRequiredUntilTheLogHasIt() throws IOException {
    mark(at(2, 3), at(2, 9));
    assertEquals(at(2, 9), missing(2, 3));
    assertEquals(
        LogPosition.NONE,
        missing(
            3, 4)); // from a leader that had the entries, or proved that they were never committed
    FlushMark.storeLimit(log, at(2, 3));
    assertEquals(LogPosition.NONE, missing(2, 3));
  }

  /** A power cut would else leave an empty file in place of the former mark. */
  @Test
  void aNewMarkIsSyncedBeforeItGetsItsName() throws IOException {
    Path aside = group.resolve("flushed.tmp");
    try (var files = mockStatic(DurableFiles.class, CALLS_REAL_METHODS)) {
      mark(at(1, 5), LogPosition.NONE);
      var order = inOrder(DurableFiles.class);
      order.verify(files, () -> DurableFiles.sync(aside));
      order.verify(files, () -> DurableFiles.rename(aside, file));
    }
  }

  @Test
  void copyIsRecognized() throws IOException {
    mark(at(2, 3), LogPosition.NONE);
    Path copy = group.resolve("copy");
    Files.copy(file, copy, StandardCopyOption.COPY_ATTRIBUTES);
    Files.delete(file);
    Files.copy(copy, file, StandardCopyOption.COPY_ATTRIBUTES);
    assertEquals(LogPosition.UNKNOWN, missing(2, 3));
    mark(at(2, 3), LogPosition.UNKNOWN); // as a start does for a copied mark
    assertEquals(LogPosition.UNKNOWN, missing(2, 3));
    Files.write(file, Files.readAllBytes(copy)); // copied over the present file
    assertEquals(LogPosition.UNKNOWN, missing(2, 3));
  }

  @Test
  void movedFolderIsNotACopy() throws IOException {
    mark(at(2, 3), LogPosition.NONE);
    Path moved = Files.createDirectory(group.resolve("moved"));
    Files.move(file, moved.resolve("flushed"));
    assertEquals(LogPosition.NONE, StoredLogs.read(moved.resolve("current")).missing(at(2, 3)));
  }

  @Test
  void laterFormatIsRefused() throws IOException {
    mark(at(2, 3), LogPosition.NONE);
    byte[] bytes = Files.readAllBytes(file);
    bytes[3] = 2;
    CRC32C crc = new CRC32C();
    crc.update(bytes, 0, 44);
    ByteBuffer.wrap(bytes).putInt(44, (int) crc.getValue());
    Files.write(file, bytes);
    assertEquals(
        file + " was written by a newer RaftKV; use that version, or a newer one",
        assertThrows(IOException.class, () -> missing(2, 3)).getMessage());
  }

  @Test
  void aMarkOfAnEarlierVersionHasNoCommittedTerms() throws IOException {
    mark(at(2, 9), LogPosition.NONE);
    Files.write(file, Arrays.copyOf(Files.readAllBytes(file), 48));
    assertEquals(at(2, 9), missing(2, 8));
  }
}
