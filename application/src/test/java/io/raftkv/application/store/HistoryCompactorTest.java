package io.raftkv.application.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.application.clock.StoreClock;
import io.raftkv.application.clock.StoreTime;
import io.raftkv.application.log.CommitOptions;
import io.raftkv.application.log.GroupCommit;
import io.raftkv.application.log.HeldLog;
import io.raftkv.application.port.log.ReplicatedState;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.CommandBatch;
import io.raftkv.domain.command.CommandPolicy;
import io.raftkv.domain.command.LogEntry;
import io.raftkv.domain.command.Precondition;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.key.Value;
import io.raftkv.domain.mvcc.Retention;
import io.raftkv.domain.shard.RangeTransfer;
import io.raftkv.domain.shard.ShardCommand;
import io.raftkv.domain.state.ChangeListener;
import io.raftkv.domain.state.StateMachine;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class HistoryCompactorTest {
  private static final Duration RETENTION = Duration.ofSeconds(100);

  private final StateMachine machine =
      new StateMachine(new Retention(1_000, 1 << 20), ChangeListener.NONE);
  private final HeldLog log = new HeldLog(2, false);
  private long seconds;
  private boolean leads = true;
  private boolean isInDoubt;
  private HistoryCompactor compactor;

  @BeforeEach
  void start() {
    var _ = log.start(ReplicatedState.of(machine));
    StoreTime clock =
        new StoreTime() {
          @Override
          public Instant instant() {
            return Instant.ofEpochSecond(seconds);
          }

          @Override
          public long horizon(Duration age) {
            return isInDoubt ? StoreClock.UNKNOWN : StoreTime.super.horizon(age);
          }
        };
    CommitOptions options =
        new CommitOptions(true, 100, 1 << 20, Duration.ZERO, 100, 1 << 24, Duration.ofSeconds(5));
    compactor =
        new HistoryCompactor(
            machine, new GroupCommit(log, options, clock, System::nanoTime), clock, () -> leads);
  }

  private void apply(Command command) {
    var _ = log.append(new CommandBatch(seconds * 1_000, List.of(command)));
    log.release();
  }

  /** Writes once a second. */
  private void write(int count) {
    for (int i = 0; i < count; i++) {
      seconds++;
      apply(new Command.Put(Key.of("k"), Value.EMPTY, 0, Precondition.NONE));
    }
  }

  /** Returns whether a compaction was proposed, which is then applied. */
  private boolean compacts() {
    boolean proposes = !compactor.compact(RETENTION).isDone();
    if (proposes) {
      log.release();
    }
    return proposes;
  }

  @Test
  void historyLastsForItsRetentionAndAtMostATenthLonger() {
    int compactions = 0;
    for (int i = 0; i < 500; i++) {
      write(1);
      compactions += compacts() ? 1 : 0;
      long age = seconds - machine.keySpace().floor();
      assertTrue(age >= Math.min(seconds, 100) && age <= 111, "an age of " + age);
    }
    assertTrue(compactions < 40, compactions + " compactions");
  }

  @Test
  void historyOfAnUncertainAgeStays() {
    write(10);
    seconds += 1_000_000;
    isInDoubt = true;
    assertFalse(compacts());
    isInDoubt = false;
    assertTrue(compacts());
  }

  /** New keys fill the changes, and supersede no version. */
  @Test
  void allReplicasBeginWhereTheFullHistoryOfTheLeaderDoes() {
    machine.retain(new Retention(Long.MAX_VALUE, 2_000));
    assertFalse(compacts());
    for (int i = 0; i < 50; i++) {
      apply(new Command.Put(Key.of("new" + i), Value.EMPTY, 0, Precondition.NONE));
    }
    assertTrue(compacts());
    assertFalse(compacts());

    StateMachine larger = new StateMachine(new Retention(1_000, 1 << 20), ChangeListener.NONE);
    for (CommandBatch batch : log.appended) {
      var _ = larger.apply(new LogEntry(larger.view().appliedIndex() + 1, batch));
    }
    assertTrue(machine.history().floor() > 30);
    assertEquals(machine.history().floor(), machine.keySpace().floor());
    assertEquals(machine.keySpace().floor(), larger.keySpace().floor());
  }

  @Test
  void revisionsThatOnlyOtherReplicasHaveLeaveInTime() {
    machine.retain(new Retention(1, 1 << 20));
    write(6); // as a start with little room does, before the compactor runs
    assertFalse(compacts());
    assertFalse(compacts());

    seconds += RETENTION.toSeconds();
    assertTrue(compacts());
    assertEquals(5, machine.compacted());
  }

  @Test
  void aQuietStoreKeepsItsLastRevisionAndIsCompactedOnce() {
    write(5);
    seconds = 10_000;
    assertTrue(compacts());
    assertEquals(5, machine.keySpace().floor());
    assertFalse(compacts());
    assertFalse(CommandPolicy.needsSender(log.appended.getLast().commands().getFirst()));
  }

  @Test
  void onlyALeaderProposesAndOnlyOnceAtATime() {
    write(200);
    leads = false;
    assertFalse(compacts());
    leads = true;
    assertFalse(compactor.compact(RETENTION).isDone());
    assertTrue(compactor.compact(RETENTION).isDone());
    assertEquals(201, log.appended.size());
  }

  @Test
  void revisionsThatMovesHaveSkippedHaveTheTimeOfTheMove() {
    for (int i = 1; i <= 30; i++) {
      write(1);
      KeyRange moved = KeyRange.of(Key.of("moved" + i));
      apply(new Command.ShardOp(new ShardCommand.Release(i, new RangeTransfer(i, false), moved)));
    }
    for (int second = 1; second <= 30; second++) {
      assertEquals(2L * second, machine.past().revisionAt(second * 1_000L));
    }
    assertEquals(0, machine.past().revisionAt(999));
  }

  @Test
  void onlyHistoryThatExceedsItsSizeCountsAsEvicted() {
    write(200);
    assertTrue(compacts());
    assertFalse(compacts()); // drops what is compacted
    assertNull(compactor.pollEviction());
    machine.retain(new Retention(101, 1 << 20));
    write(3);
    assertEquals(
        new HistoryCompactor.Eviction(3, Duration.ofSeconds(101), true), compactor.pollEviction());
    assertNull(compactor.pollEviction());
  }
}
