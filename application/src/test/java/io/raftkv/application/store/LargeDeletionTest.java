package io.raftkv.application.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.application.watch.CountedBlocks;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.CommandBatch;
import io.raftkv.domain.command.LogEntry;
import io.raftkv.domain.command.Precondition;
import io.raftkv.domain.dedup.RequestLimits;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.key.Value;
import io.raftkv.domain.mvcc.Retention;
import io.raftkv.domain.state.ChangeListener;
import io.raftkv.domain.state.StateMachine;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A large deletion in a history with blocks, which no other thread packs. */
final class LargeDeletionTest {
  private static final long NO_LIMIT = 1L << 40;
  private static final int KEYS = 3_000;

  private final StateMachine state =
      new StateMachine(
          new Retention(NO_LIMIT, 4_000, NO_LIMIT, NO_LIMIT),
          RequestLimits.STANDARD,
          new CountedBlocks(),
          ChangeListener.NONE);
  private long index;

  private void apply(Command command) {
    state.apply(new LogEntry(++index, new CommandBatch(index, List.of(command))));
  }

  private void put(String key, int bytes) {
    apply(new Command.Put(Key.of(key), Value.wrap(new byte[bytes]), 0, Precondition.NONE));
  }

  @Test
  void aLaterWritePacksOnlyItsShare() {
    for (int i = 0; i < KEYS; i++) {
      put(i % 2 + "/" + i, 100);
    }
    for (byte folder : new byte[] {'0', '1'}) {
      apply(
          new Command.DeleteRange(
              List.of(KeyRange.prefix(new byte[] {folder})), KEYS, Long.MAX_VALUE, true, 0));
    }
    assertFalse(state.packer().mayPause(), "the second deletion waits");
    put("small", 1);
    assertTrue(state.history().cachedAfter() <= KEYS, "the first deletion is still pending");
    put("large", 100_000);
    assertTrue(state.history().cachedAfter() > KEYS);
    assertTrue(state.packer().mayPause());
    assertEquals(KEYS, state.past().count(KeyRange.ALL, KEYS));
    assertEquals(KEYS / 2, state.past().count(KeyRange.ALL, KEYS + 1));
  }
}
