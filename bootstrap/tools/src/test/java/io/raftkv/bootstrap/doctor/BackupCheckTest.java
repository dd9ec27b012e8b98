package io.raftkv.bootstrap.doctor;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.adapters.backup.BackupLocation;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class BackupCheckTest {
  @TempDir Path folder;

  private static List<Finding> check(Path location) {
    return new BackupCheck(
            Checked.configuration("--backup.to=" + location),
            BackupLocation.parse(location.toString()))
        .check();
  }

  @Test
  void theCheckWritesToTheBackupStoreAndLeavesNoFile() throws IOException {
    Files.writeString(folder.resolve("raftkv-0a1b2c3d-20261217T192302Z-r12.rkv"), "");
    List<Finding> findings = check(folder);
    assertEquals("OK backup.to", Checked.brief(findings));
    assertTrue(findings.getFirst().text().endsWith("; backups there: 1"), findings::toString);
    try (Stream<Path> left = Files.list(folder)) {
      assertEquals(1, left.count());
    }
    assertEquals("FAIL backup.to", Checked.brief(check(folder.resolve("unmounted"))));
    assertTrue(Files.notExists(folder.resolve("unmounted")));
  }
}
