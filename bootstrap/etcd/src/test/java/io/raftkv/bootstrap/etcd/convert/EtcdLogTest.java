package io.raftkv.bootstrap.etcd.convert;

import static io.raftkv.bootstrap.etcd.convert.WalBytes.message;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.google.protobuf.ByteString;
import io.raftkv.adapters.storage.directory.EtcdFiles;
import io.raftkv.bolt.DamagedFileException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class EtcdLogTest {
  private static final String SECOND_FILE = "0000000000000001-0000000000000002.wal";

  @TempDir private Path folder;
  private final WalBytes wal = new WalBytes();

  private void entry(long term, long index) {
    wal.append(2, message(0, term, index, ByteString.copyFromUtf8("x".repeat(2_000))));
  }

  private void write(String name, byte[] bytes) throws IOException {
    Files.write(Files.createDirectories(new EtcdFiles(folder).log()).resolve(name), bytes);
  }

  /** Returns the term and the index of the last entry. */
  private String end(long from) throws IOException {
    EtcdLog log = EtcdLog.ofStopped(new EtcdFiles(folder), null);
    log.read(from, _ -> {});
    return log.lastTerm() + "/" + log.lastIndex();
  }

  @Test
  void aRecordThatACrashLeftUnfinishedEndsTheLog() throws IOException {
    entry(2, 1);
    int whole = wal.bytes().length;
    entry(2, 2);
    for (int kept = whole; kept < wal.bytes().length - 512; kept += 37) {
      byte[] written = Arrays.copyOf(wal.bytes(), kept);
      write(WalBytes.FIRST_FILE, written);
      assertEquals("2/1", end(0), "cut at " + kept);
      write(WalBytes.FIRST_FILE, Arrays.copyOf(written, 8_192));
      assertEquals("2/1", end(0), "zeros from " + kept);
    }
  }

  @Test
  void noFlippedBitPassesForACrash() throws IOException {
    entry(2, 1);
    entry(2, 2);
    int second = wal.bytes().length / 2;
    for (int at : List.of(0, 1, 2, 3, 9, 100, second + 1, second + 2, second + 12, second + 100)) {
      byte[] bytes = Arrays.copyOf(wal.bytes(), 8_192);
      bytes[at] ^= 4;
      write(WalBytes.FIRST_FILE, bytes);
      assertThrows(DamagedFileException.class, () -> end(0), "byte " + at);
    }
  }

  @Test
  void aLaterFileIsReadAloneButAnEmptyOneHasNoTerm() throws IOException {
    entry(2, 1);
    byte[] first = wal.cut();
    write(WalBytes.FIRST_FILE, first);
    write(SECOND_FILE, wal.bytes());
    assertEquals("2/1", end(1));
    entry(3, 2);
    write(SECOND_FILE, wal.bytes());
    write(WalBytes.FIRST_FILE, Arrays.copyOf(first, 100));
    assertEquals("3/2", end(2));
    assertThrows(DamagedFileException.class, () -> end(0));
  }

  @Test
  void theLastVoteSaysWhichEntryIsCommitted() throws IOException {
    List.of(1, 2, 3).forEach(index -> entry(index + 1, index));
    wal.append(3, message(4, 1, 2));
    write(WalBytes.FIRST_FILE, wal.bytes());
    EtcdLog log = EtcdLog.ofStopped(new EtcdFiles(folder), null);
    log.read(0, _ -> {});
    assertEquals("entry 2 of term 3", log.committed().describe());
  }

  @Test
  void aLeadersSnapshotReplacesALongerLogOfAnotherTerm() throws IOException {
    List.of(1, 2, 3).forEach(index -> entry(2, index));
    wal.append(5, message(1, 2));
    write(WalBytes.FIRST_FILE, wal.bytes());
    assertEquals("2/3", end(0));
    wal.append(5, message(2, 3));
    write(WalBytes.FIRST_FILE, wal.bytes());
    assertEquals("3/2", end(0));
  }
}
