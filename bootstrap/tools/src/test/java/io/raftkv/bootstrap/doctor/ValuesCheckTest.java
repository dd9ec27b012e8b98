package io.raftkv.bootstrap.doctor;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.adapters.storage.directory.DataDirectory;
import io.raftkv.adapters.storage.offline.inspect.FolderRoom;
import io.raftkv.bootstrap.config.HeapBudget;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

final class ValuesCheckTest {
  private static final long GIB = 1L << 30;

  private static Finding check(boolean isNew, long room, String... flags) {
    return new ValuesCheck(
            Checked.configuration(flags),
            DataDirectory.read(Path.of("none")),
            () -> new ServerJvm(GIB, 0))
        .evaluate(
            HeapBudget.of(GIB, 0, Checked.configuration(flags)),
            new FolderRoom(isNew, false, room));
  }

  @Test
  void theModeAndBothQuotasAreNamed() {
    assertEquals(
        Finding.ok(
            "values",
            "on disk, with an automatic quota; the store may take 1024 MiB, and 496 MiB of that"
                + " in the heap; a full store needs 4096 MiB of disk, and has 4096 MiB"),
        check(true, 4 * GIB));
    assertTrue(check(false, 4 * GIB).text().startsWith("in the heap as before"));
  }

  @Test
  void diskThatCannotHoldTheQuotaGetsAWarning() {
    String quota = "--storage.disk-quota-bytes=" + 10 * GIB;
    assertEquals(Finding.Level.WARN, check(true, GIB).level());
    assertEquals(Finding.Level.WARN, check(true, 31 * GIB, quota).level());
    assertEquals(Finding.Level.OK, check(true, 32 * GIB, quota).level());
    String advised = check(true, GIB).advice().replaceAll("\\D", "");
    assertEquals(
        Finding.Level.OK, check(true, GIB, "--storage.disk-quota-bytes=" + advised).level());
  }
}
