package io.raftkv.application.budget;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.domain.key.StoredValue;
import io.raftkv.domain.key.Value;
import io.raftkv.testkit.time.RealTime;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Checks who gets memory for a response, and when. */
@Timeout(60)
final class ResponseBudgetTest {
  private static final long MIB = 1 << 20;

  private final AtomicLong nanos = new AtomicLong();
  private final Queue<Runnable> checks = new ConcurrentLinkedQueue<>();
  private final AtomicInteger disconnects = new AtomicInteger();
  private final ResponseBudget budget =
      new ResponseBudget(
          new ResponseLimits(8 * MIB, MIB, 32 * MIB, MIB, 1),
          Duration.ofSeconds(10),
          nanos::get,
          checks::add,
          RealTime.SCHEDULER);

  private Reservation open() {
    return budget.open(disconnects::incrementAndGet);
  }

  private Reservation holding(long bytes) {
    Reservation reservation = open();
    assertTrue(reservation.tryReserve(bytes));
    return reservation;
  }

  private static CompletableFuture<Optional<Long>> read(Reservation reservation, long bytes) {
    return reservation.read(() -> CompletableFuture.completedFuture(bytes), size -> size);
  }

  private void pass(int seconds) {
    nanos.addAndGet(Duration.ofSeconds(seconds).toNanos());
    checks.remove().run();
  }

  @Test
  void readWaitsAndIsRepeated() {
    Reservation first = holding(5 * MIB);
    AtomicInteger reads = new AtomicInteger();
    CompletableFuture<Optional<Integer>> second =
        open().read(() -> CompletableFuture.completedFuture(reads.incrementAndGet()), _ -> 5 * MIB);
    assertFalse(second.isDone());
    assertFalse(open().tryReserve(MIB), "a later answer does not pass a waiting one");
    first.close();
    assertEquals(Optional.of(2), second.join());
    assertEquals(5 * MIB, budget.takenBytes());
  }

  private static CompletableFuture<Optional<StoredValue>> read(
      Reservation reservation, StoredValue value) {
    return reservation.read(() -> CompletableFuture.completedFuture(value), Value::size, List::of);
  }

  @Test
  void valuesAreLoadedByAnotherThreadOnceThereIsMemory() {
    Thread caller = Thread.currentThread();
    AtomicInteger reads = new AtomicInteger();
    StoredValue value =
        ColdValues.of(
            5 << 20,
            () -> {
              assertNotSame(caller, Thread.currentThread());
              reads.incrementAndGet();
              return new byte[5 << 20];
            });
    Reservation first = holding(5 * MIB);
    Reservation second = open();
    CompletableFuture<Optional<StoredValue>> reply = read(second, value);
    assertEquals(0, reads.get());

    first.close();
    assertEquals(5 << 20, reply.join().orElseThrow().unsafeArray().length);
    assertEquals(1, reads.get());
    second.close();
    assertNull(value.peek());
  }

  @Test
  void valuesLeaveTheMemoryWithTheNextPageAndWithAClientThatIsGone() {
    Reservation pages = open();
    StoredValue first = ColdValues.of(1_500);
    var _ = read(pages, first).join();
    assertNotNull(first.peek());

    StoredValue last =
        ColdValues.of(
            1_500,
            () -> {
              pages.close();
              return new byte[1_500];
            });
    var _ = read(pages, last).join();
    assertNull(first.peek());
    assertNull(last.peek());
  }

  @Test
  void responseBeyondTheBudgetGoesAloneAndSmallOnesPass() {
    Reservation huge = holding(20 * MIB);
    assertFalse(read(open(), MIB).isDone());
    assertTrue(read(open(), 100).isDone());
    assertTrue(read(open(), ResponseBudget.SMALL_BYTES).isDone());
    huge.close();
    assertEquals(MIB + ResponseBudget.SMALL_BYTES, budget.takenBytes());
  }

  @Test
  void smallResponsesAreBoundedToo() {
    for (int i = 0; i < 16; i++) {
      var _ = holding(ResponseBudget.SMALL_BYTES);
    }
    assertFalse(open().tryReserve(ResponseBudget.SMALL_BYTES));
  }

  @Test
  void writeIsRefusedOnlyBeforeItIsMade() {
    Reservation other = holding(7 * MIB);
    AtomicInteger writes = new AtomicInteger();
    Supplier<CompletableFuture<Integer>> write =
        () -> CompletableFuture.completedFuture(writes.incrementAndGet());
    CompletableFuture<Optional<Integer>> wide = open().write(Long.MAX_VALUE, write, _ -> MIB);
    CompletableFuture<Optional<Integer>> narrow = open().write(1, write, _ -> MIB);
    pass(60);
    assertEquals(Optional.empty(), wide.join());
    assertEquals(1, budget.refused());
    assertFalse(narrow.isDone());
    other.close();
    assertEquals(Optional.of(1), narrow.join());
    assertEquals(1, writes.get());
  }

  @Test
  void slowReaderIsDisconnectedOnlyWhenOthersWait() {
    holding(4 * MIB).startSending();
    assertTrue(checks.isEmpty());
    var _ = read(open(), 4 * MIB);
    pass(1);
    assertEquals(0, disconnects.get());
    pass(7);
    pass(1);
    assertEquals(1, disconnects.get());
  }

  @Test
  void clientThatIsGoneGetsNoMemory() {
    Reservation first = holding(5 * MIB);
    Reservation second = open();
    CompletableFuture<Optional<Long>> reply = read(second, 5 * MIB);
    second.close();
    first.close();
    assertEquals(Optional.empty(), reply.join());
    assertEquals(0, budget.takenBytes());
  }
}
