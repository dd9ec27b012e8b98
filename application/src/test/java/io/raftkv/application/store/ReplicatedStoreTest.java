package io.raftkv.application.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.application.api.Refusal;
import io.raftkv.application.api.WriteReply;
import io.raftkv.application.api.kv.LeaseReply;
import io.raftkv.application.api.kv.Leases;
import io.raftkv.application.api.kv.PageQuery;
import io.raftkv.application.api.kv.PageReply;
import io.raftkv.application.api.kv.ReadConsistency;
import io.raftkv.application.api.kv.ReadFailure;
import io.raftkv.application.api.kv.ReadReply;
import io.raftkv.application.log.CommitOptions;
import io.raftkv.application.log.GroupCommit;
import io.raftkv.application.log.HeldLog;
import io.raftkv.application.log.ReadGate;
import io.raftkv.application.port.Environment;
import io.raftkv.application.port.Scheduler;
import io.raftkv.application.port.log.LeaseRenewer;
import io.raftkv.application.port.log.ReadBarrier;
import io.raftkv.application.port.log.ReplicatedState;
import io.raftkv.application.standalone.StandaloneBarrier;
import io.raftkv.domain.command.Outcome;
import io.raftkv.domain.command.Precondition;
import io.raftkv.domain.hash.AppliedState;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.key.Value;
import io.raftkv.domain.mvcc.Retention;
import io.raftkv.domain.state.StateMachine;
import io.raftkv.testkit.time.RealTime;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

final class ReplicatedStoreTest {
  private static final Key A = Key.of("a");
  private static final ReadConsistency FRESH = ReadConsistency.LINEARIZABLE;

  private final AtomicLong millis = new AtomicLong(1_000);
  private final InstantSource clock = () -> Instant.ofEpochMilli(millis.get());
  private final StateMachine machine =
      new StateMachine(new Retention(5, 1 << 20), (key, newest) -> {});
  private final HeldLog log = new HeldLog(1, true);
  private final GroupCommit groupCommit = groupCommit();
  private final TtlSweeper sweeper = new TtlSweeper(machine, groupCommit, clock, () -> true);
  private final ReplicatedStore store = store(ReadBarrier.ALONE);

  private GroupCommit groupCommit() {
    var _ = log.start(ReplicatedState.of(machine));
    return new GroupCommit(
        log,
        new CommitOptions(true, 100, 1 << 20, Duration.ZERO, 100, 1 << 20, Duration.ofSeconds(1)),
        clock,
        System::nanoTime);
  }

  private ReplicatedStore store(ReadBarrier barrier) {
    ReplicatedStore opened =
        HeapStores.of(
            groupCommit,
            new ReadGate(barrier),
            machine,
            new NoCache(),
            RealTime.environment(clock));
    opened.open();
    return opened;
  }

  private WriteReply put(String key, @Nullable Duration timeToLive) {
    return store.put(Key.of(key), Value.of("v"), timeToLive, Precondition.NONE, null).join();
  }

  @Test
  void readsAcknowledgedWritesWithTheStoreRevision() {
    assertInstanceOf(ReadReply.NotFound.class, store.get(A, FRESH).join());
    assertEquals(new WriteReply.Applied(new Outcome.Written(1, 1)), put("a", null));
    put("b", null);
    ReadReply.Found found = assertInstanceOf(ReadReply.Found.class, store.get(A, FRESH).join());
    assertEquals(Value.of("v"), found.versioned().value());
    assertEquals(1, found.versioned().modRevision());
    assertEquals(2, found.storeRevision());
  }

  @Test
  void readsPastRevisionsOnlyWithinTheRetention() {
    for (int i = 0; i < 20; i++) {
      put("a", null);
    }
    assertEquals(new ReadFailure.NotYet(20), store.getAt(A, 21, FRESH).join());
    assertEquals(new ReadFailure.Compacted(15), store.getAt(A, 14, FRESH).join());
    ReadReply.Found found =
        assertInstanceOf(ReadReply.Found.class, store.getAt(A, 17, FRESH).join());
    assertEquals(17, found.versioned().modRevision());
  }

  @Test
  void aFailedBarrierRefusesOnlyLinearizableReads() {
    put("a", null);
    ReplicatedStore cutOff =
        store(() -> CompletableFuture.completedFuture(new ReadBarrier.Reached(Refusal.NO_LEADER)));
    assertEquals(new ReadFailure.Refused(Refusal.NO_LEADER), cutOff.get(A, FRESH).join());
    assertInstanceOf(ReadReply.Found.class, cutOff.get(A, ReadConsistency.STALE).join());
  }

  @Test
  void aStaleReadIsRefusedWhileTheStateMayLackWhatTheNodeHasShown() {
    ReplicatedStore starting = store(new StandaloneBarrier(() -> Refusal.RECOVERING));
    assertEquals(
        new ReadFailure.Refused(Refusal.RECOVERING), starting.get(A, ReadConsistency.STALE).join());
  }

  @Test
  void aCompactionIsAnsweredOnceThisNodeHasAppliedIt() {
    put("a", null);
    CompletableFuture<ReadBarrier.Reached> reached = new CompletableFuture<>();
    CompletableFuture<WriteReply> reply = store(() -> reached).compact(1);
    assertFalse(reply.isDone());
    reached.complete(new ReadBarrier.Reached(Refusal.NO_LEADER)); // the compaction was done before
    assertInstanceOf(
        Outcome.Compacted.class,
        assertInstanceOf(WriteReply.Applied.class, reply.join()).outcome());
  }

  @Test
  void aDivergedStateServesNoReads() {
    ReplicatedStore wrong =
        store(
            new ReadBarrier() {
              @Override
              public CompletableFuture<Reached> reach() {
                return CompletableFuture.completedFuture(new Reached(unavailableReason()));
              }

              @Override
              public Refusal unavailableReason() {
                return Refusal.DIVERGED;
              }
            });
    for (ReadConsistency consistency : ReadConsistency.values()) {
      assertEquals(new ReadFailure.Refused(Refusal.DIVERGED), wrong.get(A, consistency).join());
    }
  }

  @Test
  void pagesReportMoreKeysAndStopAtTheByteLimit() {
    for (String key : List.of("p/1", "p/2", "p/3", "q")) {
      put(key, null);
    }
    KeyRange range = KeyRange.prefix(new byte[] {'p'});
    PageReply.Page first = page(new PageQuery(range, false, 2, Long.MAX_VALUE, FRESH));
    assertEquals(2, first.entries().size());
    assertTrue(first.hasMore());
    PageReply.Page all = page(new PageQuery(range, false, 3, Long.MAX_VALUE, FRESH));
    assertFalse(all.hasMore());
    PageReply.Page bounded = page(new PageQuery(range, true, 10, 0, FRESH));
    assertEquals(List.of(Key.of("p/3")), bounded.entries().stream().map(e -> e.key()).toList());
    assertTrue(bounded.hasMore());
  }

  @Test
  void listsCountAllKeysOnRequest() {
    for (String key : List.of("a/1", "a/2", "a/3", "b", "c")) {
      store.put(Key.of(key), Value.of("v"), null, Precondition.NONE, null).join();
    }
    store.delete(Key.of("a/2"), Precondition.NONE, null).join();
    KeyRange folder = KeyRange.prefix(new byte[] {'a', '/'});
    List<KeyRange> two = List.of(folder, KeyRange.of(Key.of("c")));
    for (boolean reverse : List.of(false, true)) {
      PageReply.Page now = page(new PageQuery(two, 0, reverse, 1, 1 << 20, FRESH, true));
      assertEquals(1, now.entries().size());
      assertTrue(now.hasMore());
      assertEquals(3, now.total());
      PageReply.Page before = page(new PageQuery(two, 5, reverse, 1, 1 << 20, FRESH, true));
      assertEquals(4, before.total());
      assertEquals(5, before.storeRevision());
      assertEquals(6, before.currentRevision());
    }
    List<KeyRange> all = List.of(KeyRange.ALL);
    assertEquals(4, page(new PageQuery(all, 0, false, 1, 1 << 20, FRESH, true)).total());
    assertEquals(5, page(new PageQuery(all, 5, false, 1, 1 << 20, FRESH, true)).total());
    assertEquals(0, page(new PageQuery(all, 0, false, 1, 1 << 20, FRESH, false)).total());
  }

  private PageReply.Page page(PageQuery query) {
    return assertInstanceOf(PageReply.Page.class, store.scan(query).join());
  }

  @Test
  void aKeyExpiresAtItsDeadlineAndNotBefore() {
    put("a", Duration.ofMillis(100));
    put("b", null);
    millis.set(1_099);
    var _ = sweeper.sweep();
    assertInstanceOf(ReadReply.Found.class, store.get(A, FRESH).join());
    millis.set(1_100);
    var _ = sweeper.sweep();
    assertInstanceOf(ReadReply.NotFound.class, store.get(A, FRESH).join());
    assertEquals(1, store.statistics().keyCount());
  }

  /** Revisions, watches and tokens from before a restore must never be taken for new ones. */
  @Test
  void aRestoredStateIsServedOnlyAfterItsRevisionsHaveJumped() {
    put("a", null);
    long before = machine.view().revision();
    StateMachine empty = new StateMachine(new Retention(5, 1 << 20), (key, newest) -> {});
    machine.install(
        machine.loader(),
        new AppliedState(0, 1, before, 0, 1_000, empty.view().hash()).asRestored());
    assertFalse(store.isOpen());
    assertEquals(new ReadFailure.Refused(Refusal.RECOVERING), store.get(A, FRESH).join());
    assertEquals(new WriteReply.Refused(Refusal.RECOVERING), put("a", null));
    var _ = sweeper.sweep();
    assertTrue(store.isOpen());
    int proposed = log.appended.size();
    var _ = sweeper.sweep();
    assertEquals(proposed, log.appended.size(), "once is enough");
    Outcome.Written written =
        assertInstanceOf(
            Outcome.Written.class,
            assertInstanceOf(WriteReply.Applied.class, put("a", null)).outcome());
    assertTrue(written.revision() > before + 1_000_000, written::toString);
    assertInstanceOf(ReadFailure.Compacted.class, store.getAt(A, before, FRESH).join());
    assertInstanceOf(ReadFailure.Compacted.class, store.getAt(A, before + 9, FRESH).join());
  }

  @Test
  void nothingIsServedBeforeTheLogHasBeenRead() {
    ReplicatedStore recovering =
        HeapStores.of(
            groupCommit,
            new ReadGate(ReadBarrier.ALONE),
            machine,
            new NoCache(),
            RealTime.environment(clock));
    assertEquals(
        new WriteReply.Refused(Refusal.RECOVERING),
        recovering.put(A, Value.wrap(new byte[1]), null, Precondition.NONE, null).join());
    for (ReadConsistency consistency : ReadConsistency.values()) {
      assertEquals(
          new ReadFailure.Refused(Refusal.RECOVERING), recovering.get(A, consistency).join());
    }
    recovering.open();
    assertInstanceOf(ReadReply.NotFound.class, recovering.get(A, FRESH).join());
  }

  /** A page without a lease could not say where the next one begins. */
  @Test
  void leasesThatHaveEndedLeaveNoEmptyPage() {
    LeaseRenewer times =
        request ->
            CompletableFuture.completedFuture(
                new LeaseRenewer.Response.Remaining(
                    request.queried().stream()
                        .map(id -> id < 3 ? LeaseRenewer.GONE : 1_000)
                        .toList(),
                    Leases.UNKNOWN_REVISION));
    ReplicatedStore leased =
        HeapStores.of(
            groupCommit,
            new ReadGate(ReadBarrier.ALONE),
            machine,
            new NoCache(),
            RealTime.environment(clock),
            Long.MAX_VALUE,
            times);
    leased.open();
    for (long id = 1; id <= 4; id++) {
      assertInstanceOf(
          LeaseReply.Done.class, leased.leases().grant(Duration.ofSeconds(5), id).join());
    }
    LeaseReply<Leases.Page> reply = leased.leases().list(0, 2).join();
    assertTrue(
        reply instanceof LeaseReply.Done<Leases.Page>(Leases.Page page)
            && page.leases().stream().map(Leases.Held::id).toList().equals(List.of(3L, 4L))
            && !page.hasMore(),
        reply::toString);
  }

  @Test
  void onlyAShortScanRunsOnTheThreadThatEndsItsBarrier() {
    for (int i = 0; i <= PageQuery.FEW_KEYS; i++) {
      put("many/" + i, null);
    }
    List<Runnable> scans = new ArrayList<>();
    Scheduler scheduler =
        new RealTime() {
          @Override
          public Executor scans() {
            return scans::add;
          }
        };
    Environment environment = new Environment(clock, scheduler, () -> 1, () -> 1);
    ReplicatedStore held =
        HeapStores.of(
            groupCommit, new ReadGate(ReadBarrier.ALONE), machine, new NoCache(), environment);
    held.open();
    assertTrue(held.scan(new PageQuery(KeyRange.of(A), false, 5_000, 1 << 20, FRESH)).isDone());
    CompletableFuture<PageReply> all =
        held.scan(new PageQuery(KeyRange.ALL, false, 5_000, 1 << 20, FRESH));
    assertFalse(all.isDone());
    scans.getFirst().run();
    assertEquals(1_001, ((PageReply.Page) all.join()).entries().size());
  }
}
