package io.raftkv.bolt;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.testkit.fuzz.Allocations;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Damaged files. Some name the same bytes many times, so that reading them would hardly end. */
final class BoltReaderTest {
  @TempDir private Path folder;

  private void assertRefused(String reason, BoltBytes file) {
    Path path = folder.resolve("bolt.db");
    Exception refusal =
        assertThrows(DamagedFileException.class, () -> BoltBytes.read(file.bytes(), path));
    assertEquals(reason, refusal.getMessage());
  }

  @Test
  void theSecondPageStandsInForADamagedFirstOne() throws IOException {
    Path path = folder.resolve("bolt.db");
    byte[] bytes = BoltBytes.withSecondPage();
    assertEquals(8, BoltBytes.read(bytes, path));
    bytes[1024 + Page.HEADER + 20] ^= 1;
    assertThrows(DamagedFileException.class, () -> BoltBytes.read(bytes, path));
  }

  /** Each level doubles the paths to the leaf, although no path leads in a circle. */
  @Test
  void branchesThatShareTheirPagesAreRefused() {
    int leaf = 16;
    BoltBytes file = new BoltBytes(leaf + 1).leaf(leaf, 0, 1, 1, 2);
    for (int page = BoltBytes.ROOT; page < leaf; page++) {
      file.branch(page, 0, page + 1, page + 1);
    }
    assertRefused("its pages lead in circles", file);
  }

  @Test
  void aLargePageInACircleIsNotKeptOnceForEachLevel() {
    BoltBytes file = new BoltBytes(1_000).branch(BoltBytes.ROOT, 990, BoltBytes.ROOT);
    Allocations allocations = new Allocations();
    assertRefused("its pages lead in circles", file);
    assertTrue(allocations.bytes() < 20L * file.bytes().length, allocations.bytes() + " bytes");
  }

  @Test
  void elementsThatShareTheirBytesAreRefused() {
    assertRefused(
        "the elements of page 2 overlap", new BoltBytes(3).leaf(BoltBytes.ROOT, 0, 9, 500, 0));
  }
}
