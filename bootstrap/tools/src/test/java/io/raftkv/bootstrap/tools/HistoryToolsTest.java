package io.raftkv.bootstrap.tools;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertLinesMatch;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the tools on the kept folder with blocks, in which 400 revisions have one put each. */
final class HistoryToolsTest {
  private static final Path KEPT = Path.of("../../adapters-storage/src/test/resources/snapshot-14");
  private static final String SNAPSHOT = "snapshot-00000000000000000402.rkv";
  private static final String VALUES = "values-00000000000000000001.val";

  private static Ended dump(Path file, String... flags) {
    return Ended.of(
        new byte[0],
        Stream.concat(Stream.of("dump", "--history", "--from=" + file), Stream.of(flags))
            .toArray(String[]::new));
  }

  @Test
  void eachRecordHasALineWithoutItsValues() {
    Ended all = dump(KEPT.resolve(SNAPSHOT), "--json");
    assertEquals(0, all.code(), all::err);
    assertEquals(400, all.out().lines().filter(line -> line.contains("\"type\":\"keys\"")).count());
    assertFalse(all.out().contains("confidential"));
  }

  @Test
  void aRangeShowsTheValuesThatItsBlockHolds() {
    assertLinesMatch(
        Stream.of(
            "snapshot .*",
            "block first_revision=1 last_revision=\\d+ bytes=\\d+",
            "keys revision=8 index=8 .*put key=\"k1\" .*al8\" value_bytes=61 previous_bytes=8401]",
            "keys revision=9 index=9 .* previous=\"(confidential){5}2\" previous_bytes=61]"),
        dump(KEPT.resolve(SNAPSHOT), "--values", "--from-index=8", "--limit=2").out().lines());
  }

  @Test
  void aDamagedBlockCostsOnlyItsRevisions(@TempDir Path copy) throws IOException {
    byte[] values = Files.readAllBytes(KEPT.resolve(VALUES));
    values[8_550] ^= 1; // in the first block, which follows the large value
    Files.write(copy.resolve(VALUES), values);
    Ended ended = dump(Files.copy(KEPT.resolve(SNAPSHOT), copy.resolve(SNAPSHOT)));
    assertEquals(1, ended.code());
    assertTrue(ended.err().contains("it is the history of the revisions 1 to "), ended::err);
    assertTrue(ended.out().contains("keys revision=400 "));
  }

  @Test
  void theKeysCanBeRestored(@TempDir Path data) {
    Ended ended =
        Ended.of(new byte[0], "restore", "--from=" + KEPT.resolve(SNAPSHOT), "--data-dir=" + data);
    assertEquals(0, ended.code(), ended::err);
    Ended keys =
        Ended.of(new byte[0], "export", "--from=" + data.resolve("snapshots").resolve(SNAPSHOT));
    assertEquals(7, keys.out().lines().count());
  }

  @Test
  void otherSourcesAreRefused() {
    assertTrue(dump(KEPT.resolve(VALUES)).err().contains("is no snapshot"));
    assertEquals(2, Ended.of(new byte[0], "dump", "--history", "--data-dir=" + KEPT).code());
  }
}
