package io.raftkv.application.fairness;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.verify;
import static org.mockito.Mockito.when;

import io.raftkv.application.api.Caller;
import io.raftkv.application.api.Deadlines;
import io.raftkv.application.api.Origin;
import io.raftkv.application.api.Refusal;
import io.raftkv.application.api.WriteReply;
import io.raftkv.application.api.kv.KeyValueStore;
import io.raftkv.application.api.kv.Leases;
import io.raftkv.application.api.kv.OrderedTransaction;
import io.raftkv.application.api.kv.PageQuery;
import io.raftkv.application.api.kv.PageReply;
import io.raftkv.application.api.kv.ReadConsistency;
import io.raftkv.application.load.LoadAccount;
import io.raftkv.domain.command.Outcome;
import io.raftkv.domain.command.Precondition;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.key.Value;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

final class FairStoreTest {
  private static final Value LARGE = Value.wrap(new byte[100_000]);
  private static final WriteReply WRITTEN = new WriteReply.Applied(new Outcome.Written(1, 1));
  private static final WriteReply OVERLOADED = new WriteReply.Refused(Refusal.OVERLOADED);
  private static final PageReply PAGE = new PageReply.Page(List.of(), false, 1, 0, 1);

  private final ManualTime time = new ManualTime();
  private final Fairness fairness =
      new Fairness(
          new FairnessOptions(10_000, 1_000, 1, 1 << 20, Duration.ofMillis(200)),
          range -> range.contains(Key.of("many/1")) ? 200_000 : 1,
          () -> true,
          time,
          new LoadAccount(time::nanoTime));
  private final Leases leases = mock(Leases.class);
  private final List<CompletableFuture<Object>> started = new ArrayList<>();
  private final KeyValueStore inner = mock(KeyValueStore.class);
  private boolean isGone;
  private long nanosLeft = Long.MAX_VALUE;

  FairStoreTest() {
    when(inner.leases()).thenReturn(leases);
    when(inner.deadlines()).thenReturn(new Deadlines(InstantSource.fixed(Instant.EPOCH)));
    when(inner.execute(any()))
        .thenAnswer(
            _ -> {
              started.add(new CompletableFuture<>());
              return started.getLast();
            });
  }

  private ClientRequest request() {
    return new ClientRequest(
        new ClientRequest.Connection() {
          @Override
          public int port() {
            return 1;
          }

          @Override
          public boolean isGone() {
            return isGone;
          }

          @Override
          public long nanosLeft() {
            return nanosLeft;
          }
        },
        false);
  }

  private KeyValueStore store(ClientRequest request) {
    return fairness.around(inner, new Caller.Unchecked(Origin.of("host", true, "id")), request);
  }

  private CompletableFuture<WriteReply> put() {
    return store(request()).put(Key.of("key"), LARGE, null, Precondition.NONE, null);
  }

  private void list(ClientRequest request, String prefix) {
    KeyRange range = KeyRange.prefix(Key.of(prefix).toByteArray());
    var _ =
        store(request)
            .scan(new PageQuery(range, false, 1 << 30, 1 << 30, ReadConsistency.LINEARIZABLE));
  }

  private void assertStarted(int calls) {
    time.advance(0);
    assertEquals(calls, started.size());
  }

  @Test
  void anIdleNodeNeedsNoTimerAndNoOtherThread() {
    CompletableFuture<WriteReply> reply = put();
    started.getFirst().complete(WRITTEN);
    assertEquals(WRITTEN, reply.getNow(null));
    assertFalse(time.hasTasks());
  }

  @Test
  void aRefusedWriteNeverReachesTheStore() {
    var _ = put();
    nanosLeft = 200_000_000;
    CompletableFuture<WriteReply> late = put();
    time.advance(200);
    started.getFirst().complete(WRITTEN);
    assertEquals(OVERLOADED, late.getNow(null));
    time.advance(1_000);
    assertStarted(1);
    assertFalse(time.hasTasks());
  }

  @Test
  void aRequestIsRefusedJustBeforeItsDeadline() {
    var _ = put();
    var _ = put(); // waits with a later deadline
    nanosLeft = 105_000_000;
    CompletableFuture<WriteReply> late = put();
    time.advance(99);
    assertFalse(late.isDone());
    time.advance(1);
    assertEquals(OVERLOADED, late.getNow(null));
  }

  @Test
  void workOfAGoneClientIsDropped() {
    List<CompletableFuture<WriteReply>> puts = List.of(put(), put(), put());
    isGone = true;
    started.getFirst().complete(WRITTEN);
    assertStarted(1);
    assertEquals(OVERLOADED, puts.getLast().getNow(null));
  }

  @Test
  void aFailedCallEndsItsTurn() {
    List<CompletableFuture<WriteReply>> puts = List.of(put(), put());
    started.getFirst().completeExceptionally(new IllegalStateException());
    assertTrue(puts.getFirst().isCompletedExceptionally());
    assertStarted(2);
  }

  @Test
  void shortListsAndRenewalsWaitForNoOtherClass() {
    for (int i = 0; i < 5; i++) {
      list(request(), "many/");
      var _ = put();
    }
    assertStarted(2);
    list(request(), "few/");
    assertStarted(3);
    var _ = store(request()).leases().renew(7);
    var _ = verify(leases).renew(7);
  }

  @Test
  void aScanKeepsItsTurnUntilItsResponseIsBuilt() {
    ClientRequest first = request();
    list(first, "many/");
    list(request(), "many/");
    started.getFirst().complete(PAGE);
    assertStarted(1);
    list(first, "many/"); // as after a wait for memory
    assertStarted(2);
    first.answered();
    assertStarted(3);
  }

  @Test
  void cancellingFreesNoTurnWhileTheScanRuns() {
    ClientRequest first = request();
    list(first, "many/");
    list(request(), "many/");
    first.ended();
    assertStarted(1);
    started.getFirst().complete(PAGE);
    assertStarted(2);
  }

  @Test
  void aTransactionWithALongRangeIsBulkWork() {
    list(request(), "many/");
    var all = new OrderedTransaction.Operation.Read(KeyRange.ALL, false, 1 << 30, false);
    var _ = store(request()).txn(new OrderedTransaction(List.of(), List.of(all), List.of()), null);
    assertStarted(1);
    assertTrue(fairness.waitingBytes(WorkClass.BULK) > 0);
  }

  @Test
  void allClassesShareTheMemoryForWaiting() {
    for (int i = 0; i < 1_000; i++) {
      var _ = put();
      list(request(), "many/");
      list(request(), "few/");
    }
    long all = Arrays.stream(WorkClass.values()).mapToLong(fairness::waitingBytes).sum();
    assertTrue(all > 1 << 19 && all <= 1 << 20, all + " bytes");
  }

  @Test
  void onlyAFewGetsPassWithoutATurnEvenAfterFailuresAndCancellations() {
    for (int round = 0; round < 2; round++) {
      for (int i = 0; i < 20; i++) {
        store(request()).get(Key.of("key"), ReadConsistency.LINEARIZABLE).cancel(false);
      }
      assertStarted(2 + 5 + 1); // instant, within the limit, and in the reserve
      var _ = store(request()).get(Key.of("key"), ReadConsistency.STALE);
      assertStarted(9);
      while (!started.isEmpty()) {
        started.removeFirst().completeExceptionally(new IllegalStateException());
        time.advance(0);
      }
    }
  }

  @Test
  void aWaitingRequestCountsTheObjectsOfItsCall() {
    var _ = put();
    var _ = put();
    assertTrue(fairness.waitingBytes(WorkClass.WRITE) >= LARGE.size() + 3_900);
  }
}
