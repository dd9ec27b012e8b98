package io.raftkv.adapters.raft.log;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The terms of two logs show where they part, and never accuse a log that has all entries. */
final class CommittedTermsTest {
  private static CommittedTerms of(List<Long> log) {
    CommittedTerms terms = CommittedTerms.NONE;
    for (int i = 0; i < log.size(); i++) {
      terms = terms.with(new LogPosition(log.get(i), i), i == 0);
    }
    return terms;
  }

  private static List<Long> continued(List<Long> start, int entries, Random random) {
    List<Long> log = new ArrayList<>(start);
    for (int i = 0; i < entries; i++) {
      log.add(log.getLast() + Math.max(0, random.nextInt(5) - 2));
    }
    return log;
  }

  @Test
  void theFirstLostEntryIsTheFirstWithAnotherTerm() {
    for (int seed = 0; seed < 3_000; seed++) {
      Random random = new Random(seed);
      List<Long> common = continued(List.of(1L), random.nextInt(6), random);
      List<Long> own = continued(common, random.nextInt(8), random);
      List<Long> other = continued(common, random.nextInt(8), random);
      long expected =
          IntStream.range(0, Math.min(own.size(), other.size()))
              .filter(i -> !own.get(i).equals(other.get(i)))
              .asLongStream()
              .findFirst()
              .orElse(Long.MAX_VALUE);
      assertEquals(expected, of(own).firstLost(of(other)), "seed " + seed);
      assertEquals(of(common), of(own).before(common.size()), "seed " + seed);
    }
  }

  @Test
  void theLatestTermsOutliveTheirMark(@TempDir Path group) throws IOException {
    CommittedTerms many = of(LongStream.rangeClosed(1, 40).boxed().toList());
    assertEquals(new CommittedTerms.Range(25, 24, 24), many.ranges().getFirst());
    for (CommittedTerms terms : List.of(many, many.before(30))) {
      try (FlushMark mark = FlushMark.create(group, LogPosition.NONE, LogPosition.NONE)) {
        mark.storeCommitted(terms);
      }
      try (FlushMark next = FlushMark.create(group, LogPosition.NONE, LogPosition.NONE)) {
        assertEquals(terms, next.committed());
      }
    }
    assertTrue(Files.size(group.resolve("flushed")) <= 512, "a sector is written as a whole");
  }
}
