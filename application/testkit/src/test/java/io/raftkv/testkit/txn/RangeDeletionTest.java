package io.raftkv.testkit.txn;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.application.api.WriteReply;
import io.raftkv.application.api.kv.RangeDeletion;
import io.raftkv.application.api.kv.RangeDeletionReply;
import io.raftkv.domain.access.Denial;
import io.raftkv.domain.access.Role;
import io.raftkv.domain.access.Scope;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.Outcome;
import io.raftkv.domain.command.Precondition;
import io.raftkv.domain.command.RequestId;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.key.Value;
import io.raftkv.domain.mvcc.Retention;
import io.raftkv.testkit.ScopedCallers;
import io.raftkv.testkit.ScriptedLog;
import io.raftkv.testkit.TestStore;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

final class RangeDeletionTest {
  private static final KeyRange FOLDER = KeyRange.prefix(new byte[] {'a', '/'});

  private final TestStore live =
      new TestStore(ScriptedLog::new, new Retention(10_000, 1 << 24), InstantSource.system());

  @AfterEach
  void close() {
    live.close();
  }

  private void fill(int keys, int valueBytes) {
    List<Command.Change> puts = new ArrayList<>();
    for (int i = 0; i < keys; i++) {
      puts.add(
          new Command.Put(
              Key.of("a/%05d".formatted(i)),
              Value.wrap(new byte[valueBytes]),
              Command.NO_DEADLINE,
              Precondition.NONE));
    }
    live.store().batch(puts, null).join();
  }

  private RangeDeletionReply.Done delete(RangeDeletion deletion, @Nullable RequestId id) {
    return assertInstanceOf(
        RangeDeletionReply.Done.class, live.store().deleteRange(deletion, id).join());
  }

  @Test
  void manyKeysLeaveInOneRevisionAndRetriesGetTheirCount() {
    fill(2_500, 3);
    RequestId id = new RequestId("c", 1);
    RangeDeletionReply expected = new RangeDeletionReply.Done(2, 2_500, List.of(), true);
    assertEquals(expected, delete(new RangeDeletion(List.of(FOLDER), 0, 0), id));
    fill(1, 3);
    assertEquals(expected, delete(new RangeDeletion(List.of(FOLDER), 0, 0), id));
    assertEquals(1, live.machine().view().keys());
  }

  @Test
  void returnsTheOldPairsAsFarAsTheyFit() {
    fill(1_500, 10);
    RangeDeletion all = new RangeDeletion(List.of(FOLDER), 0, 15_000);
    RangeDeletionReply.Done done = delete(all, null);
    assertTrue(done.hasAllPrevious());
    assertEquals(1_500, done.previous().size());
    assertEquals(Key.of("a/01499"), done.previous().getLast().key());
    assertEquals(1, done.previous().getLast().versioned().version());
    fill(1_500, 10);
    RangeDeletionReply.Done most = delete(new RangeDeletion(List.of(FOLDER), 0, 14_999), null);
    assertEquals(1_499, most.previous().size());
    assertEquals(1_500, most.keys());
    assertTrue(!most.hasAllPrevious());
  }

  @Test
  void allAtOnceOrNone() {
    fill(5, 3);
    assertEquals(
        new RangeDeletionReply.Stopped(0, new WriteReply.Applied(new Outcome.TooManyKeys())),
        live.store().deleteRange(new RangeDeletion(List.of(FOLDER), 4, 0), null).join());
    assertEquals(5, delete(new RangeDeletion(List.of(FOLDER), 5, 0), null).keys());
  }

  @Test
  void callersDeleteOnlyWhatTheySee() {
    fill(3, 3);
    ScopedCallers callers = new ScopedCallers(live);
    Scope scope = Scope.of(List.of(Key.of("a/00001"), Key.of("b/")));
    RangeDeletion all = new RangeDeletion(List.of(KeyRange.ALL), 0, 0);
    assertEquals(
        new RangeDeletionReply.Stopped(0, new WriteReply.Denied(Denial.ROLE)),
        callers.store("reader", Role.READ, scope).deleteRange(all, null).join());
    assertEquals(
        1,
        assertInstanceOf(
                RangeDeletionReply.Done.class,
                callers.store("writer", Role.WRITE, scope).deleteRange(all, null).join())
            .keys());
    assertEquals(2, live.machine().view().keys());
  }
}
