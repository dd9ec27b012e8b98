package io.raftkv.domain.command;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The writes that a deletion counts for, which decide when a snapshot is due. */
final class KeysWrittenTest {
  private static final KeyRange ONE = KeyRange.of(Key.of("a"));
  private static final KeyRange MANY = KeyRange.prefix(new byte[] {'b'});

  private static int writes(int keysAtMost, KeyRange... ranges) {
    return Command.writes(
        new Command.DeleteRange(List.of(ranges), keysAtMost, Long.MAX_VALUE, true, 0));
  }

  @Test
  void aRangeOfOneKeyIsOneWrite() {
    assertEquals(1, writes(Integer.MAX_VALUE, ONE));
  }

  @Test
  void aWiderRangeIsEstimatedWithinItsLimit() {
    assertEquals(KeyRange.ESTIMATED_KEYS, writes(Integer.MAX_VALUE, ONE, MANY));
    assertEquals(5, writes(5, MANY));
  }
}
