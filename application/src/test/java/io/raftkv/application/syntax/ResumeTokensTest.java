package io.raftkv.application.syntax;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.application.api.watch.ResumeToken;
import io.raftkv.application.api.watch.ResumeToken.ShardPosition;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.shard.RangeTransfer;
import java.util.List;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

final class ResumeTokensTest {
  private static final KeyRange RANGE = KeyRange.of(Key.of("a"));
  private static final ResumeToken TOKEN =
      new ResumeToken(
          List.of(new ShardPosition(0, 1L << 52, 0), new ShardPosition(7, 5, 3)),
          List.of(new ResumeToken.PendingTransfer(new RangeTransfer(9, true), 17)));

  @Test
  void aTokenCountsOnlyForItsRange() {
    String text = ResumeTokens.text(TOKEN, RANGE);
    assertEquals(TOKEN, ResumeTokens.parse(text, RANGE));
    assertNull(ResumeTokens.parse(text, KeyRange.of(Key.of("b"))));
    assertNull(ResumeTokens.parse(text, KeyRange.ALL));
  }

  @Test
  void damagedTokensAreRefused() {
    String text = ResumeTokens.text(TOKEN, RANGE);
    for (int i = 0; i < text.length() - 1; i++) {
      assertNull(ResumeTokens.parse(text.substring(0, i), RANGE));
      char other = text.charAt(i) == '_' ? 'A' : '_';
      assertNull(ResumeTokens.parse(text.substring(0, i) + other + text.substring(i + 1), RANGE));
    }
    assertNull(ResumeTokens.parse(text + "AAAA", RANGE));
    assertNull(ResumeTokens.parse("w1" + "_".repeat(100), RANGE));
    assertNull(
        ResumeTokens.parse(
            ResumeTokens.text(
                new ResumeToken(List.of(new ShardPosition(0, -1, 0)), List.of()), RANGE),
            RANGE));
  }

  @Test
  void aShardTakesFewerThanSevenCharacters() {
    Random random = new Random(1);
    List<ShardPosition> positions =
        LongStream.range(0, 200)
            .mapToObj(id -> new ShardPosition(id, (1L << 45) + random.nextInt(100_000_000), 0))
            .toList();
    int length = ResumeTokens.text(new ResumeToken(positions, List.of()), RANGE).length();
    assertTrue(length < 1_400, length + " characters");
  }
}
