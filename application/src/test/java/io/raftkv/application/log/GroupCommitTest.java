package io.raftkv.application.log;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.mockito.Mockito.CALLS_REAL_METHODS;
import static org.mockito.Mockito.mock;

import io.raftkv.application.api.Refusal;
import io.raftkv.application.api.WriteReply;
import io.raftkv.application.batching.EventLoops;
import io.raftkv.application.batching.WriteTurns;
import io.raftkv.application.budget.SharedLimit;
import io.raftkv.application.port.Scheduler;
import io.raftkv.application.port.log.AppendReply;
import io.raftkv.application.port.log.ReplicatedState;
import io.raftkv.application.trace.RequestTrace;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.Outcome;
import io.raftkv.domain.command.Precondition;
import io.raftkv.domain.command.RequestId;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.Value;
import io.raftkv.domain.label.ChangeLabel;
import io.raftkv.domain.mvcc.Retention;
import io.raftkv.domain.state.ChangeListener;
import io.raftkv.domain.state.StateMachine;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class GroupCommitTest {
  private final CommitOptions defaults =
      new CommitOptions(
          true, 10, 10_000, Duration.ofMillis(10), 50, 100_000, Duration.ofSeconds(5));

  private final AtomicLong nanos = new AtomicLong();
  private final InstantSource clock = InstantSource.fixed(Instant.ofEpochMilli(1_000));

  private GroupCommit commit(HeldLog log, CommitOptions options) {
    StateMachine machine = new StateMachine(new Retention(1_000, 1_000_000), ChangeListener.NONE);
    var _ = log.start(ReplicatedState.of(machine));
    return new GroupCommit(log, options, clock, nanos::get);
  }

  private static Command put(int number) {
    return new Command.Put(
        Key.of("key" + number), Value.of("v"), Command.NO_DEADLINE, Precondition.NONE);
  }

  private static List<CompletableFuture<WriteReply>> submit(GroupCommit commit, int count) {
    List<CompletableFuture<WriteReply>> replies = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      replies.add(commit.submit(put(i)));
    }
    return replies;
  }

  private static List<Integer> sizes(HeldLog log) {
    return log.appended.stream().map(batch -> batch.commands().size()).toList();
  }

  @Test
  void sendsALoneCommandAtOnceAndGathersTheRest() {
    HeldLog log = new HeldLog(1, false);
    GroupCommit commit = commit(log, defaults);
    List<CompletableFuture<WriteReply>> replies = submit(commit, 5);
    assertEquals(List.of(1), sizes(log));
    log.release();
    assertEquals(List.of(1, 4), sizes(log));
    assertTrue(replies.get(0).isDone());
    assertFalse(replies.get(1).isDone());
    log.release();
    for (int i = 0; i < 5; i++) {
      assertEquals(new WriteReply.Applied(new Outcome.Written(i + 1, 1)), replies.get(i).join());
    }
  }

  @Test
  void passesTracesOfClientsToTheLog() {
    HeldLog log = new HeldLog(1, false);
    GroupCommit commit = commit(log, defaults);
    RequestTrace theirs = new RequestTrace("theirs", null, true);
    RequestTrace ours = new RequestTrace("ours", null, false);
    Command command = new Command.Delete(Key.of("k"), Precondition.NONE);
    var _ = commit.submit(command, ours);
    var _ = commit.submit(command, theirs);
    var _ = commit.submit(command, ours);
    var _ = commit.submit(command);
    var _ = commit.submit(command, theirs);
    log.release();
    assertEquals(List.of(List.of(), List.of(theirs, theirs)), log.followed);
  }

  /** Only one of the commands is too new for the oldest node of the cluster. */
  @Test
  void aCommandTooNewForTheClusterDoesNotBlockOthers() {
    HeldLog log = new HeldLog(1, false);
    GroupCommit commit = commit(log, defaults);
    List<CompletableFuture<WriteReply>> replies = submit(commit, 3);
    log.release();
    log.complete(new AppendReply.Refused(Refusal.UPGRADING));
    assertEquals(List.of(1, 2, 1, 1), sizes(log));
    assertFalse(replies.get(1).isDone());
    log.complete(new AppendReply.Refused(Refusal.UPGRADING));
    log.release();
    assertEquals(new WriteReply.Refused(Refusal.UPGRADING), replies.get(1).join());
    assertEquals(new WriteReply.Applied(new Outcome.Written(2, 1)), replies.get(2).join());
  }

  @Test
  void aCommandThatIsTooLargeFailsAlone() {
    HeldLog log = new HeldLog(1, false);
    var replies = submit(commit(log, defaults), 3);
    log.release();
    log.complete(new AppendReply.Refused(Refusal.TOO_LARGE));
    log.complete(new AppendReply.Refused(Refusal.TOO_LARGE));
    log.release();
    assertEquals(new WriteReply.Refused(Refusal.TOO_LARGE), replies.get(1).join());
    assertEquals(new WriteReply.Applied(new Outcome.Written(2, 1)), replies.get(2).join());
  }

  @Test
  void batchesAreBoundedByCountAndByBytes() {
    HeldLog log = new HeldLog(1, false);
    GroupCommit commit = commit(log, defaults);
    submit(commit, 26);
    log.release();
    log.release();
    log.release();
    assertEquals(List.of(1, 10, 10, 5), sizes(log));

    HeldLog large = new HeldLog(1, false);
    GroupCommit bounded = commit(large, defaults);
    for (int i = 0; i < 4; i++) {
      var _ =
          bounded.submit(
              new Command.Put(Key.of("k" + i), Value.wrap(new byte[20_000]), 0, Precondition.NONE));
    }
    large.release();
    assertEquals(List.of(1, 1), sizes(large), "a command above the bound goes alone");
  }

  @Test
  void sendsAFullOrOldBatchWhileTheLogIsBusy() {
    HeldLog log = new HeldLog(3, false);
    GroupCommit commit = commit(log, defaults);
    submit(commit, 11);
    assertEquals(List.of(1, 10), sizes(log), "full");
    submit(commit, 1);
    assertEquals(List.of(1, 10), sizes(log), "gathers");
    nanos.addAndGet(Duration.ofMillis(10).toNanos());
    submit(commit, 1);
    assertEquals(List.of(1, 10, 2), sizes(log), "aged");
    submit(commit, 20);
    assertEquals(List.of(1, 10, 2), sizes(log), "the pipeline is full");
  }

  @Test
  void withoutBatchingEachCommandIsAnEntryOfItsOwn() {
    HeldLog log = new HeldLog(4, false);
    CommitOptions single =
        new CommitOptions(
            false, 10, 10_000, Duration.ofMillis(10), 50, 100_000, Duration.ofSeconds(5));
    GroupCommit commit = commit(log, single);
    submit(commit, 3);
    assertEquals(List.of(1), sizes(log));
    log.release();
    log.release();
    assertEquals(List.of(1, 1, 1), sizes(log));
  }

  @Test
  void refusesCommandsBeyondTheQueueLimit() {
    HeldLog log = new HeldLog(1, false);
    GroupCommit commit = commit(log, defaults);
    List<CompletableFuture<WriteReply>> replies = submit(commit, 52);
    assertEquals(new WriteReply.Refused(Refusal.OVERLOADED), replies.get(51).join());
    for (int i = 0; i < 6; i++) {
      log.release();
    }
    assertTrue(replies.subList(0, 51).stream().allMatch(CompletableFuture::isDone));
    assertEquals(51, sizes(log).stream().mapToInt(Integer::intValue).sum());
  }

  @Test
  void anUnknownOutcomeIsPassedOnAsUnknown() {
    HeldLog log = new HeldLog(1, false);
    GroupCommit commit = commit(log, defaults);
    CompletableFuture<WriteReply> reply = commit.submit(put(1));
    log.complete(new AppendReply.Unknown("the disk went away"));
    assertEquals(new WriteReply.Unknown("the disk went away"), reply.join());
  }

  @Test
  void afterTheDeadlineWaitingCommandsAreRefusedAndSentOnesUnknown() {
    HeldLog log = new HeldLog(1, false);
    GroupCommit commit = commit(log, defaults);
    List<CompletableFuture<WriteReply>> replies = submit(commit, 2);
    commit.abandonOverdue();
    assertFalse(replies.get(0).isDone());
    nanos.addAndGet(Duration.ofSeconds(5).toNanos());
    commit.abandonOverdue();
    assertInstanceOf(WriteReply.Unknown.class, replies.get(0).join());
    assertEquals(new WriteReply.Refused(Refusal.TIMED_OUT), replies.get(1).join());
    log.release();
    assertEquals(List.of(1), sizes(log), "what was refused is never proposed");
  }

  @ParameterizedTest
  @CsvSource({"NO_LEADER,NO_LEADER", "DISK_FULL,TIMED_OUT", "RECOVERING,TIMED_OUT"})
  void overdueCallersLearnThatThereIsNoLeader(Refusal unavailableReason, Refusal expected) {
    HeldLog log = new HeldLog(1, false);
    GroupCommit commit = commit(log, defaults);
    List<CompletableFuture<WriteReply>> replies = submit(commit, 3);
    log.unavailableReason = unavailableReason;
    nanos.addAndGet(Duration.ofSeconds(5).toNanos());
    CompletableFuture<WriteReply> young = commit.submit(put(9));
    commit.abandonOverdue();
    assertInstanceOf(WriteReply.Unknown.class, replies.get(0).join(), "it may have been proposed");
    assertEquals(new WriteReply.Refused(expected), replies.get(1).join());
    assertEquals(new WriteReply.Refused(expected), replies.get(2).join());
    assertFalse(young.isDone(), "its deadline has not passed");
  }

  @Test
  void doesNotRecurseWhenTheLogCompletesAtOnce() {
    HeldLog log = new HeldLog(1, false);
    CommitOptions wide =
        new CommitOptions(
            false, 1, 10_000, Duration.ofMillis(10), 1_000_000, 1L << 40, Duration.ofSeconds(5));
    StateMachine machine = new StateMachine(new Retention(10, 1_000), ChangeListener.NONE);
    var _ = log.start(ReplicatedState.of(machine));
    GroupCommit commit = new GroupCommit(log, wide, clock, nanos::get);
    List<CompletableFuture<WriteReply>> replies = submit(commit, 100_000);
    for (int i = 0; i < 100_000; i++) {
      log.release();
    }
    assertTrue(replies.stream().allMatch(CompletableFuture::isDone));

    HeldLog prompt = new HeldLog(1, true);
    GroupCommit direct = commit(prompt, defaults);
    assertTrue(submit(direct, 1_000).stream().allMatch(CompletableFuture::isDone));
  }

  @Test
  void closeRefusesNewCommandsAndCompletesEarlierOnes() {
    HeldLog log = new HeldLog(1, false);
    GroupCommit commit = commit(log, defaults);
    List<CompletableFuture<WriteReply>> replies = submit(commit, 2);
    commit.close();
    assertEquals(new WriteReply.Refused(Refusal.SHUTTING_DOWN), commit.submit(put(9)).join());
    log.release();
    log.release();
    assertTrue(replies.stream().allMatch(CompletableFuture::isDone));
  }

  @Test
  void smallWritesHaveABoundedReserveWhileLargeOnesFillTheLimit() {
    Duration wait = Duration.ofSeconds(5);
    SharedLimit limit = new SharedLimit(1 << 20);
    var options = new CommitOptions(true, 10, 10_000, wait, 1_000, wait, limit);
    GroupCommit commit = commit(new HeldLog(1, false), options);
    Value value = Value.of("x".repeat(2 << 20));
    Command large = new Command.Put(Key.of("large"), value, Command.NO_DEADLINE, Precondition.NONE);
    for (int round = 0; round < 2; round++) {
      assertFalse(commit.submit(put(0)).isDone()); // the large one waits behind it
      assertFalse(commit.submit(large).isDone());
      assertEquals(new WriteReply.Refused(Refusal.OVERLOADED), commit.submit(large).join());
      long taken = submit(commit, 200).stream().filter(reply -> !reply.isDone()).count();
      assertTrue(taken >= 64 && taken <= 128, "took " + taken);
      nanos.addAndGet(wait.toNanos());
      commit.abandonOverdue();
    }
  }

  @Test
  void shardsShareALimitAndAStuckOneStopsNoOther() {
    Duration wait = Duration.ofSeconds(5);
    var options = new CommitOptions(true, 10, 10_000, wait, 50, wait, new SharedLimit(5_000));
    List<GroupCommit> shards = new ArrayList<>();
    List<Long> taken = new ArrayList<>();
    for (int i = 0; i < 5; i++) {
      shards.add(commit(new HeldLog(1, false), options));
      taken.add(submit(shards.getLast(), 20).stream().filter(reply -> !reply.isDone()).count());
    }
    assertTrue(taken.getFirst() <= 10 && taken.get(1) >= 4 && taken.getLast() == 1, "" + taken);
    nanos.set(wait.toNanos());
    shards.forEach(GroupCommit::abandonOverdue);
    assertTrue(submit(shards.getLast(), 5).stream().noneMatch(CompletableFuture::isDone));
  }

  /** Submits commands as an event loop would. */
  private static List<CompletableFuture<WriteReply>> submitOn(
      Executor loop, GroupCommit commit, int count) {
    Executor before = EventLoops.current();
    EventLoops.register(loop);
    try {
      return submit(commit, count);
    } finally {
      EventLoops.register(before);
    }
  }

  @Test
  void aLoopSendsItsTurnInOneBatchAndGetsTheRepliesInOneTask() {
    HeldLog log = new HeldLog(4, false);
    GroupCommit commit = commit(log, defaults);
    List<Runnable> tasks = new ArrayList<>();
    List<Runnable> ofStuckLoop = new ArrayList<>();
    var stuck = submitOn(ofStuckLoop::add, commit, 1);
    var replies = submitOn(tasks::add, commit, 5);
    tasks.forEach(Runnable::run);
    tasks.clear();
    log.release();

    assertEquals(List.of(6), sizes(log));
    assertEquals(1, tasks.size());
    assertFalse(replies.getFirst().isDone());
    tasks.getFirst().run();
    assertTrue(replies.stream().allMatch(CompletableFuture::isDone));
    assertFalse(stuck.getFirst().isDone());
  }

  @Test
  void theCommandsOfAStoppedLoopStillComplete() {
    Executor stopped =
        _ -> {
          throw new RejectedExecutionException();
        };
    assertTrue(submitOn(stopped, commit(new HeldLog(1, true), defaults), 1).getFirst().isDone());
  }

  @Test
  void aFewCommandsDoNotWaitInFrontOfALogThatMerges() {
    HeldLog log = new HeldLog(8, false);
    log.merges = true;
    var _ = submit(commit(log, defaults), 9);
    assertEquals(List.of(1, 1, 1, 1), sizes(log));
  }

  @Test
  void aBusyNodeMakesLargerBatchesOfItsGroupsInTurn() {
    Scheduler scheduler = mock(Scheduler.class, CALLS_REAL_METHODS);
    WriteTurns turns = new WriteTurns(1, () -> true, scheduler);
    var options =
        new CommitOptions(
            true,
            10,
            10_000,
            defaults.batchWait(),
            50,
            defaults.deadline(),
            defaults.shared(),
            turns);
    HeldLog log = new HeldLog(8, false);
    HeldLog otherLog = new HeldLog(8, false);
    GroupCommit commit = commit(log, options);
    var _ = submit(commit, 2);
    var _ = submit(commit(otherLog, options), 5);
    var _ = submit(commit, 2);

    log.release();
    assertEquals(List.of(1), sizes(log));
    assertEquals(List.of(5), sizes(otherLog));
    otherLog.release();
    assertEquals(List.of(1, 3), sizes(log));
  }

  @Test
  void aLoneCommandDoesNotStayBehindABatchWithoutAReply() {
    HeldLog log = new HeldLog(4, false);
    GroupCommit commit = commit(log, defaults);
    var _ = submit(commit, 2);
    commit.abandonOverdue();
    assertEquals(List.of(1), sizes(log));

    nanos.addAndGet(defaults.batchWait().toNanos());
    commit.abandonOverdue();
    assertEquals(List.of(1, 1), sizes(log));
  }

  @Test
  void aWriteLosesOnlyItsFingerprintWhileANodeIsTooOld() {
    HeldLog log = new HeldLog(1, false);
    Command put = new Command.Put(Key.of("a"), Value.EMPTY, 0, Precondition.NONE);
    ChangeLabel label = new ChangeLabel(null, "why");
    Command sent =
        new Command.Labeled(
            label, null, new Command.Idempotent(new RequestId("c", 1, 7), put, null));
    CompletableFuture<WriteReply> reply = commit(log, defaults).submit(sent);
    log.complete(new AppendReply.Refused(Refusal.UPGRADING));
    log.release();

    assertEquals(new WriteReply.Applied(new Outcome.Written(1, 1)), reply.join());
    assertEquals(
        List.of(
            new Command.Labeled(
                label, null, new Command.Idempotent(new RequestId("c", 1), put, null))),
        log.appended.getLast().commands());
  }
}
