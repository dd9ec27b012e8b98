package io.raftkv.bootstrap.doctor;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.adapters.storage.directory.DataDirectory;
import io.raftkv.bootstrap.config.HeapBudget;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

final class ValuesCheckTest {
  private static final long GIB = 1L << 30;

  private static Finding check(long room, String... flags) {
    return new ValuesCheck(
            Checked.configuration(flags),
            DataDirectory.read(Path.of("none")),
            () -> new ServerJvm(GIB, 0))
        .evaluate(HeapBudget.of(GIB, 0, Checked.configuration(flags)), room);
  }

  @Test
  void theModeAndBothQuotasAreNamed() {
    assertEquals(
        Finding.ok(
            "values",
            "on disk, with an automatic quota; the store may take 1024 MiB, and 496 MiB of that"
                + " in the heap; a full store needs 4096 MiB of disk, and has 4096 MiB"),
        check(4 * GIB));
    assertTrue(
        check(4 * GIB, "--storage.disk-quota-bytes=0").text().startsWith("in the heap, as the"));
  }

  @Test
  void aQuotaThatLimitsOnlyTheHeapGetsAWarning() {
    String quota = "--storage.quota-bytes=20000000";
    assertTrue(check(32 * GIB, quota).text().endsWith("limits only the part in the heap"));
    assertEquals(Finding.Level.OK, check(32 * GIB, quota, "--storage.disk-quota-bytes=0").level());
    assertEquals(
        Finding.Level.OK, check(32 * GIB, quota, "--storage.disk-quota-bytes=" + GIB).level());
  }

  @Test
  void diskThatCannotHoldTheQuotaGetsAWarning() {
    String quota = "--storage.disk-quota-bytes=" + 10 * GIB;
    assertEquals(Finding.Level.WARN, check(GIB).level());
    assertEquals(Finding.Level.WARN, check(31 * GIB, quota).level());
    assertEquals(Finding.Level.OK, check(32 * GIB, quota).level());
    String advised = check(GIB).advice().replaceAll("\\D", "");
    assertEquals(Finding.Level.OK, check(GIB, "--storage.disk-quota-bytes=" + advised).level());
  }
}
