package io.raftkv.bootstrap.doctor;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class MachineCheckTest {
  private static final long GIB = 1L << 30;

  private static String check(long memory, long heap, long files, String... flags) {
    return Checked.brief(
        new MachineCheck(
                Checked.configuration(flags),
                new Machine(memory, files),
                () -> new ServerJvm(heap, 0))
            .check());
  }

  @Test
  void memoryAndOpenFilesAreChecked() {
    assertEquals("OK memory, OK open files", check(4 * GIB, GIB, Long.MAX_VALUE));
    assertEquals("WARN memory, OK open files", check(4 * GIB, 4 * GIB, 65_536));
    assertEquals("WARN memory, OK open files", check(GIB / 4, GIB / 16, 20_000));
    assertEquals("OK memory, WARN open files", check(4 * GIB, GIB, 10_499));
    assertEquals(
        "WARN memory, OK open files",
        check(4 * GIB, GIB, 65_536, "--storage.quota-bytes=" + (GIB / 4 * 3)));
    assertEquals(
        "OK memory, OK open files",
        check(4 * GIB, 3 * GIB, 65_536, "--storage.quota-bytes=" + (GIB / 4 * 3)));
  }

  @Test
  void theHeapIsThatOfAServerWithTheseOptions() throws IOException {
    assertEquals(GIB, jvm("", "-Xms1g -Xmx512m -Xmx1G -Xlog:gc:file=/never/written").heapBytes());
    long all = Machine.here().memoryBytes();
    long half = jvm("-XX:+UseG1GC", " -XX:MaxRAMPercentage=50 ").heapBytes();
    assertEquals(
        0.5, (double) half / all, 0.1, "percentages, as in the container image, count too");
    assertEquals(0, jvm("-XX:+UseSerialGC", "").regionBytes());
    assertEquals(4 << 20, jvm("-XX:+UseG1GC", "-XX:G1HeapRegionSize=4m").regionBytes());
    assertTrue(jvm("-XX:+UseSerialGC", "").heapBytes() > GIB / 64);
  }

  private static ServerJvm jvm(String collector, String options) throws IOException {
    return ServerJvm.by(Map.of("KVSTORE_GC", collector, "KVSTORE_OPTS", options));
  }

  @Test
  void invalidJvmFlagsAreAFailure() {
    Finding memory =
        new MachineCheck(Checked.configuration(), new Machine(GIB, 65_536), () -> jvm("", "-Xmx1x"))
            .check()
            .getFirst();
    assertEquals(Finding.Level.FAIL, memory.level());
    assertTrue(memory.text().contains("-Xmx1x"), memory::toString);
  }

  @Test
  void theMemoryAndFilesOfThisMachineAreRead() {
    Machine machine = Machine.here();
    assertTrue(machine.memoryBytes() > GIB / 2, machine::toString);
    assertTrue(machine.openFiles() > 100, machine::toString);
  }
}
