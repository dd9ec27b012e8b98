package io.raftkv.application.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.application.api.Refusal;
import io.raftkv.application.api.WriteReply;
import io.raftkv.application.api.kv.OrderedTransaction;
import io.raftkv.application.api.kv.OrderedTxnReply;
import io.raftkv.application.log.CommitOptions;
import io.raftkv.application.log.GroupCommit;
import io.raftkv.application.log.HeldLog;
import io.raftkv.application.log.ReadGate;
import io.raftkv.application.port.log.LeaseRenewer;
import io.raftkv.application.port.log.ReadBarrier;
import io.raftkv.application.port.log.ReplicatedState;
import io.raftkv.application.port.log.ValueLog;
import io.raftkv.domain.command.Comparison;
import io.raftkv.domain.command.Precondition;
import io.raftkv.domain.command.RequestId;
import io.raftkv.domain.command.TxnTree;
import io.raftkv.domain.dedup.RequestLimits;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.key.StoredValue;
import io.raftkv.domain.key.UnreadableValueException;
import io.raftkv.domain.key.Value;
import io.raftkv.domain.mvcc.NeededValues;
import io.raftkv.domain.mvcc.Retention;
import io.raftkv.domain.state.ChangeListener;
import io.raftkv.domain.state.StateMachine;
import io.raftkv.testkit.time.RealTime;
import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A store whose large values lie on disk. */
final class StoredValuesTest {
  private static final WriteReply FULL = new WriteReply.Refused(Refusal.STORE_FULL);
  private static final int THRESHOLD_BYTES = 1_000;
  private static final int LARGE_BYTES = 20_000;
  private static final int HEAP_BYTES = 10_000;
  private static final RequestId ID = new RequestId("client", 1);

  private final Disk disk = new Disk();
  private final StateMachine machine =
      new StateMachine(
          new Retention(5, 1 << 20), RequestLimits.STANDARD, disk, ChangeListener.NONE);
  private ReplicatedStore store;

  /** A value log without a cache. */
  private static final class Disk implements ValueLog {
    volatile boolean isDamaged;

    @Override
    public int thresholdBytes() {
      return THRESHOLD_BYTES;
    }

    @Override
    public Value keep(Value value) {
      return value.size() < THRESHOLD_BYTES
          ? value
          : StoredValue.at(new Place(this, value.inMemory()), value.size(), 1);
    }

    @Override
    public @Nullable Refusal unavailableReason() {
      return null;
    }
  }

  private record Place(Disk disk, Value value) implements StoredValue.Location {
    @Override
    public byte[] read() {
      if (disk.isDamaged) {
        throw new UnreadableValueException("damaged", new IOException());
      }
      return value.unsafeArray();
    }

    @Override
    public byte @Nullable [] cached() {
      return null;
    }

    @Override
    public void cache(byte[] bytes) {}
  }

  @BeforeEach
  void open() {
    HeldLog log = new HeldLog(1, true);
    var _ = log.start(ReplicatedState.of(machine));
    InstantSource clock = InstantSource.system();
    CommitOptions options =
        new CommitOptions(true, 100, 1 << 22, Duration.ZERO, 100, 1 << 22, Duration.ofMinutes(1));
    store =
        new ReplicatedStore(
            new GroupCommit(log, options, clock, System::nanoTime),
            new ReadGate(ReadBarrier.ALONE),
            machine,
            new NoCache(),
            RealTime.environment(clock),
            LeaseRenewer.NONE,
            new StoreOptions(1L << 30, disk));
    store.open();
  }

  private WriteReply put(String key, int bytes) {
    return store
        .put(Key.of(key), Value.wrap(new byte[bytes]), null, Precondition.NONE, null)
        .join();
  }

  private void fillHeap() {
    store.limitHeap(HEAP_BYTES);
    for (int i = 0; !put("k" + i, LARGE_BYTES).equals(FULL); i++) {
      assertTrue(machine.heapBytes() <= HEAP_BYTES, "the keys exceed the quota of the heap");
    }
    assertTrue(machine.bytes() > 50 * HEAP_BYTES, "values on disk were counted for the heap");
  }

  @Test
  void withAFullHeapAValueMayGrowOnDiskButNotReturnToTheHeap() {
    fillHeap();
    assertInstanceOf(WriteReply.Applied.class, put("k0", 2 * LARGE_BYTES));
    assertEquals(FULL, put("k0", THRESHOLD_BYTES - 1));
  }

  @Test
  void withAFullHeapADeletionMakesRoomForOneKey() {
    fillHeap();
    var _ = store.delete(Key.of("k0"), Precondition.NONE, null).join();
    assertInstanceOf(WriteReply.Applied.class, put("n0", LARGE_BYTES));
    assertEquals(FULL, put("new", LARGE_BYTES));
  }

  @Test
  void notEvenARetryBringsADamagedValueIntoTheLog() {
    var _ = put("k", LARGE_BYTES);
    Duration hour = Duration.ofHours(1);
    assertInstanceOf(WriteReply.Applied.class, store.setTimeToLive(Key.of("k"), hour, ID).join());
    long index = machine.view().appliedIndex();
    disk.isDamaged = true;

    var retry = store.setTimeToLive(Key.of("k"), hour, ID);
    Throwable error = assertThrows(CompletionException.class, retry::join).getCause();
    assertInstanceOf(UnreadableValueException.class, error);
    assertEquals(index, machine.view().appliedIndex());
  }

  @Test
  void aUsedIdLetsNoReadCompareMoreThanTheLimit() {
    for (int i = 0; i <= NeededValues.BYTES_MAX >> 20; i++) {
      assertInstanceOf(WriteReply.Applied.class, put("k" + i, 1 << 20));
    }
    var _ = store.delete(Key.of("other"), Precondition.NONE, ID).join();
    var condition =
        new TxnTree.Condition(
            KeyRange.prefix(new byte[] {'k'}),
            Comparison.Relation.NOT_EQUAL,
            new Comparison.Operand.Content(Value.EMPTY));
    assertEquals(
        new OrderedTxnReply.Failed(new WriteReply.Refused(Refusal.TOO_LARGE)),
        store.txn(new OrderedTransaction(List.of(condition), List.of(), List.of()), ID).join());
  }

  @Test
  void packingLetsNoMoreKeysIntoASmallHeap() {
    store.limitHeap(HEAP_BYTES);
    for (int i = 0; !put("p".repeat(100) + i, 0).equals(FULL); i++) {
      assertTrue(machine.bytes() < HEAP_BYTES + 100);
    }
  }

  @Test
  void timesToLiveOverfillTheHeapByAQuarterAtMost() {
    fillHeap();
    int keys = 0;
    while (!store
        .setTimeToLive(Key.of("k" + keys), Duration.ofHours(1), null)
        .join()
        .equals(FULL)) {
      assertTrue(++keys < machine.view().keys());
    }
    assertTrue(keys > 0);
    assertInstanceOf(
        WriteReply.Applied.class,
        store.setTimeToLive(Key.of("k0"), Duration.ofHours(2), null).join());
  }
}
