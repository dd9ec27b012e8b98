package io.raftkv.application.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import io.raftkv.application.log.CommitOptions;
import io.raftkv.application.log.GroupCommit;
import io.raftkv.application.log.HeldLog;
import io.raftkv.application.port.log.ReplicatedState;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.CommandBatch;
import io.raftkv.domain.command.Precondition;
import io.raftkv.domain.command.RequestId;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.key.Value;
import io.raftkv.domain.mvcc.Retention;
import io.raftkv.domain.shard.RangeTransfer;
import io.raftkv.domain.shard.ShardCommand;
import io.raftkv.domain.state.ChangeListener;
import io.raftkv.domain.state.StateMachine;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

final class TtlSweeperTest {
  private final StateMachine machine =
      new StateMachine(new Retention(100, 1 << 20), ChangeListener.NONE);
  private final HeldLog log = new HeldLog(2, false);

  private boolean leads = true;
  private Instant now = Instant.ofEpochMilli(1_000);

  private GroupCommit commit() {
    var _ = log.start(ReplicatedState.of(machine));
    return new GroupCommit(
        log,
        new CommitOptions(true, 100, 1 << 20, Duration.ZERO, 100, 1 << 24, Duration.ofSeconds(5)),
        () -> now,
        System::nanoTime);
  }

  private TtlSweeper sweeper() {
    return new TtlSweeper(machine, commit(), () -> now, () -> leads);
  }

  /** Puts keys, of which the first {@code due} have expired. */
  private void put(int keys, int due) {
    List<Command> puts = new ArrayList<>();
    for (int i = 0; i < keys; i++) {
      long deadline = i < due ? 1 + i % 1_000 : 1_001;
      puts.add(new Command.Put(Key.of("k" + i), Value.EMPTY, deadline, Precondition.NONE));
    }
    var _ = log.append(new CommandBatch(0, puts));
    log.release();
  }

  @Test
  void aGroupWithoutDeadlinesAsksNeitherRaftNorTheClock() {
    TtlSweeper sweeper = new TtlSweeper(machine, commit(), () -> fail("clock"), () -> fail("Raft"));
    assertTrue(sweeper.sweep().isDone());
  }

  @Test
  void oneSweepRemovesAllExpiredKeys() {
    TtlSweeper sweeper = sweeper();
    put(2_500, 2_300);
    CompletableFuture<?> swept = sweeper.sweep();
    int released = 1;
    while (released < log.appended.size()) {
      log.release();
      released++;
    }
    assertTrue(swept.isDone());
    assertEquals(4, released, "the puts, then three commands of a thousand keys at most");
    assertEquals(200, machine.view().keys());
  }

  @Test
  void copiesOfMovingKeysKeepNoOtherKeyFromExpiring() {
    TtlSweeper sweeper = sweeper();
    put(2_500, 2_500);
    KeyRange moving = KeyRange.prefix("k".getBytes(StandardCharsets.UTF_8));
    var _ =
        log.append(
            new CommandBatch(
                0,
                List.of(
                    new Command.Put(Key.of("other"), Value.EMPTY, 1_000, Precondition.NONE),
                    new Command.ShardOp(
                        new ShardCommand.Release(1, new RangeTransfer(1, false), moving)))));
    log.release();
    var _ = sweeper.sweep();
    log.release();
    assertEquals(2_500, machine.view().keys());
  }

  @Test
  void longKeysExpireInCommandsThatEveryLogTakes() {
    TtlSweeper sweeper = sweeper();
    for (int i = 0; i < 500; i++) {
      Command put =
          new Command.Put(Key.of(i + "k".repeat(4_000)), Value.EMPTY, 1, Precondition.NONE);
      var _ = log.append(new CommandBatch(0, List.of(put)));
      log.release();
    }
    for (CompletableFuture<?> swept = sweeper.sweep(); !swept.isDone(); log.release()) {
      assertTrue(Command.approximateBytes(log.appended.getLast().commands().getFirst()) < 1 << 20);
    }
    assertEquals(0, machine.view().keys());
  }

  @Test
  void onlyALeaderProposes() {
    TtlSweeper sweeper = sweeper();
    put(3, 2);
    leads = false;
    assertTrue(sweeper.sweep().isDone());
    assertEquals(1, log.appended.size(), "the puts alone");
    leads = true;
    CompletableFuture<?> swept = sweeper.sweep();
    assertEquals(2, log.appended.size());
    log.release();
    assertTrue(swept.isDone());
    assertEquals(1, machine.view().keys());
  }

  @Test
  void aSweepStopsWhenTheLeadershipIsLost() {
    TtlSweeper sweeper = sweeper();
    put(2_500, 2_300);
    CompletableFuture<?> swept = sweeper.sweep();
    leads = false;
    assertFalse(swept.isDone());
    log.release();
    assertTrue(swept.isDone());
    assertEquals(2, log.appended.size(), "the puts, and one command of a thousand keys");
    assertEquals(1_500, machine.view().keys());
  }

  @Test
  void aGroupWithoutWritesForgetsItsOldRequests() {
    TtlSweeper sweeper = sweeper();
    Command put = new Command.Put(Key.of("a"), Value.EMPTY, 0, Precondition.NONE);
    var _ =
        log.append(
            new CommandBatch(0, List.of(new Command.Idempotent(new RequestId("c", 1), put, null))));
    log.release();
    assertTrue(sweeper.sweep().isDone());

    now = now.plus(Duration.ofMinutes(61));
    var _ = sweeper.sweep();
    log.release();
    assertEquals(0, machine.requestBytes());
  }
}
