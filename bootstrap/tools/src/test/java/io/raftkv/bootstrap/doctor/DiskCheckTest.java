package io.raftkv.bootstrap.doctor;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.bootstrap.doctor.Finding.Level;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class DiskCheckTest {
  private static final long MIB = 1 << 20;

  @TempDir Path folder;

  private DiskCheck check(Path path) {
    return new DiskCheck("storage.data_dir", path, Duration.ofMillis(180));
  }

  @ParameterizedTest
  @CsvSource({
    "ext4,OK",
    "xfs,OK",
    "tmpfs,FAIL",
    "overlay,WARN",
    "nfs4,WARN",
    "fuseblk,WARN",
    "CIFS,WARN"
  })
  void theTypeOfTheFileSystemIsChecked(String type, Level level) {
    assertEquals(level, check(folder).kind(type, "it is on it").level());
  }

  @ParameterizedTest
  @CsvSource({"63,100000,FAIL", "900,4000,WARN", "5000,100000,WARN", "20000,100000,OK"})
  void freeSpaceIsCheckedAgainstTheNeedsOfTheLog(long free, long size, Level level) {
    assertEquals(level, check(folder).room(free * MIB, size * MIB).level());
  }

  @ParameterizedTest
  @CsvSource({"2,5,OK", "2,179,OK", "2,181,WARN"})
  void theSlowestSyncsDecide(long p50, long p99, Level level) {
    SyncProbe.Speed speed =
        new SyncProbe.Speed(300, Duration.ofMillis(p50), Duration.ofMillis(p99));
    assertEquals(level, check(folder).speed(speed).level());
  }

  @Test
  void theDiskOfAFutureFolderIsMeasuredAndNoFileIsLeft() throws IOException {
    List<Finding> findings = check(folder.resolve("not/there")).check();
    assertEquals(3, findings.size(), findings::toString);
    assertTrue(findings.getLast().text().matches("\\d+ syncs of 4 KiB took .*"), "" + findings);
    try (Stream<Path> left = Files.list(folder)) {
      assertEquals(List.of(), left.toList());
    }
  }

  @Test
  void anUnwritableFolderIsAFailure() throws IOException {
    Path file = Files.writeString(folder.resolve("file"), "in the way");
    Finding last = check(file).check().getLast();
    assertEquals(Level.FAIL, last.level(), last::toString);
    assertTrue(last.text().startsWith("nothing can be written in " + file), last::toString);
  }
}
