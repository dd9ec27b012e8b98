package io.raftkv.application.watch;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Arrays;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** A shared read begins where it serves many watches, and rather early than late. */
final class ScanChoiceTest {
  @Test
  void aLatecomerDoesNotHoldUpTheOthers() {
    assertEquals(1, ScanChoice.among(new long[] {1, 500, 500, 500}, 10));
  }

  @Test
  void halfAsManyWatchesThatAreBehindComeFirst() {
    assertEquals(0, ScanChoice.among(new long[] {1, 1, 500, 500, 500, 500}, 10));
  }

  @Test
  void theFirstReadOfAConnectionBeginsAtTheEarliestStart() {
    assertEquals(0, ScanChoice.among(new long[] {1, 1L << 60, 1L << 60}, Long.MAX_VALUE));
  }

  @Test
  void theChoiceIsThatOfCountingEachWatch() {
    Random random = new Random(1);
    for (int round = 0; round < 1_000; round++) {
      long[] starts = random.longs(1 + random.nextInt(30), 1, 200).sorted().toArray();
      long reach = random.nextInt(50);
      long[] served =
          IntStream.range(0, starts.length).mapToLong(i -> served(starts, i, reach)).toArray();
      long most = Arrays.stream(served).max().orElseThrow();
      assertEquals(
          IntStream.range(0, starts.length).filter(i -> 2 * served[i] >= most).min().orElseThrow(),
          ScanChoice.among(starts, reach),
          Arrays.toString(starts) + " with a reach of " + reach);
    }
  }

  private static long served(long[] starts, int first, long reach) {
    return Arrays.stream(starts, first, starts.length)
        .map(start -> Math.max(0, starts[first] + reach - start))
        .sum();
  }
}
