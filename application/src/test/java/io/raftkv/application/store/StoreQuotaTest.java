package io.raftkv.application.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.application.api.Refusal;
import io.raftkv.application.api.WriteReply;
import io.raftkv.application.api.kv.ReadConsistency;
import io.raftkv.application.api.kv.ReadReply;
import io.raftkv.application.log.CommitOptions;
import io.raftkv.application.log.GroupCommit;
import io.raftkv.application.log.HeldLog;
import io.raftkv.application.log.ReadGate;
import io.raftkv.application.port.log.LeaseRenewer;
import io.raftkv.application.port.log.ReadBarrier;
import io.raftkv.application.port.log.ReplicatedState;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.Outcome;
import io.raftkv.domain.command.Precondition;
import io.raftkv.domain.command.RequestId;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.Value;
import io.raftkv.domain.mvcc.Retention;
import io.raftkv.domain.state.ChangeListener;
import io.raftkv.domain.state.StateMachine;
import io.raftkv.testkit.time.RealTime;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A store whose keys use all the memory that they may use. */
final class StoreQuotaTest {
  private static final WriteReply FULL = new WriteReply.Refused(Refusal.STORE_FULL);
  private static final int QUOTA_BYTES = 10_000;
  private static final int VALUE_BYTES = 1_000;

  private final StateMachine machine =
      new StateMachine(new Retention(5, 1 << 20), ChangeListener.NONE);
  private final HeldLog log = new HeldLog(1, true);
  private final ReplicatedStore store = store();
  private int keys;

  private ReplicatedStore store() {
    var _ = log.start(ReplicatedState.of(machine));
    InstantSource clock = InstantSource.system();
    CommitOptions options =
        new CommitOptions(true, 100, 1 << 20, Duration.ZERO, 100, 1 << 20, Duration.ofSeconds(1));
    ReplicatedStore opened =
        HeapStores.of(
            new GroupCommit(log, options, clock, System::nanoTime),
            new ReadGate(ReadBarrier.ALONE),
            machine,
            new NoCache(),
            RealTime.environment(clock),
            QUOTA_BYTES,
            LeaseRenewer.NONE);
    opened.open();
    return opened;
  }

  private static Command.Put change(String key, int bytes) {
    return new Command.Put(
        Key.of(key), Value.wrap(new byte[bytes]), Command.NO_DEADLINE, Precondition.NONE);
  }

  private WriteReply put(String key, int bytes) {
    return store
        .put(Key.of(key), Value.wrap(new byte[bytes]), null, Precondition.NONE, null)
        .join();
  }

  private WriteReply batch(Command.Change... changes) {
    return store.batch(List.of(changes), null).join();
  }

  @BeforeEach
  void fill() {
    while (!put("k" + keys, VALUE_BYTES).equals(FULL)) {
      keys++;
      assertTrue(keys < 10, "the store exceeds its quota");
    }
    assertTrue(keys > 5, "the store was full from the start");
  }

  @Test
  void refusesGrowingWritesBeforeTheyAreProposed() {
    int proposed = log.appended.size();
    assertEquals(FULL, put("k0", VALUE_BYTES * 2));
    assertEquals(FULL, batch(change("k0", VALUE_BYTES), change("new", VALUE_BYTES)));
    assertEquals(proposed, log.appended.size());
    assertTrue(store.statistics().memoryBytes() <= store.statistics().quotaBytes());
    assertEquals(keys, store.statistics().keyCount());
  }

  @Test
  void acceptsWritesThatAddNothing() {
    assertInstanceOf(WriteReply.Applied.class, put("k0", VALUE_BYTES));
    assertInstanceOf(WriteReply.Applied.class, put("k0", VALUE_BYTES - 1));
    Command.Delete delete = new Command.Delete(Key.of("k0"), Precondition.NONE);
    assertInstanceOf(WriteReply.Applied.class, batch(change("new", VALUE_BYTES - 100), delete));
    assertInstanceOf(
        WriteReply.Applied.class,
        store.setTimeToLive(Key.of("k1"), Duration.ofHours(1), null).join());
    assertInstanceOf(
        ReadReply.Found.class, store.get(Key.of("k1"), ReadConsistency.LINEARIZABLE).join());
  }

  @Test
  void acceptsWritesAgainOnceThereIsRoom() {
    assertInstanceOf(
        WriteReply.Applied.class, store.delete(Key.of("k0"), Precondition.NONE, null).join());
    assertInstanceOf(WriteReply.Applied.class, put("new", VALUE_BYTES - 100));
    assertEquals(FULL, put("newer", VALUE_BYTES));
  }

  /** Writes that add nothing are accepted in a full store, but each may add a client. */
  @Test
  void remembersNoMoreRequestsThanHalfOfTheQuotaHolds() {
    int proposed = 0;
    WriteReply reply = null;
    while (!(reply instanceof WriteReply.Applied(Outcome.TooManyClients _))) {
      assertTrue(proposed < QUOTA_BYTES / 100, "the store remembers everything");
      proposed = log.appended.size();
      RequestId id = new RequestId("client-" + proposed, 1);
      reply = store.delete(Key.of("none"), Precondition.NONE, id).join();
    }
    assertEquals(proposed, log.appended.size());
    assertTrue(machine.requestBytes() < QUOTA_BYTES / 2 + 200);
    assertInstanceOf(
        WriteReply.Applied.class, store.delete(Key.of("k0"), Precondition.NONE, null).join());
  }

  @Test
  void rememberedRequestsCountAgainstTheQuota() {
    long before = store.statistics().memoryBytes();
    for (int client = 0; client < 10; client++) {
      RequestId id = new RequestId("client-" + client, 1);
      assertInstanceOf(
          WriteReply.Applied.class,
          store.put(Key.of("k0"), Value.EMPTY, null, Precondition.NONE, id).join());
    }
    long requests = machine.requestBytes();
    assertTrue(requests > 10 * 100, requests + " bytes");
    assertEquals(before - VALUE_BYTES + requests, store.statistics().memoryBytes());
    assertEquals(FULL, put("k0", VALUE_BYTES));
  }

  @Test
  void aFullReplicaOnAnotherNodeRefusesWritesHere() {
    store.limit(2 * QUOTA_BYTES);
    store.limitByPeers(QUOTA_BYTES);
    assertEquals(FULL, put("more", VALUE_BYTES));
    store.limitByPeers(Long.MAX_VALUE);
    assertInstanceOf(WriteReply.Applied.class, put("more", VALUE_BYTES));
  }

  private WriteReply deleteUnder(RequestId id) {
    return store.delete(Key.of("none"), Precondition.NONE, id).join();
  }

  private static RequestId uuid(int number) {
    return RequestId.of(new UUID(0, number)).withFingerprint(number);
  }

  @Test
  void uuidsBeyondTheirPartAreRefusedButNoRetryAndNoSession() {
    WriteReply full = new WriteReply.Applied(new Outcome.TooManyClients());
    WriteReply first = deleteUnder(uuid(1));
    for (int i = 2; !deleteUnder(uuid(i)).equals(full); i++) {
      assertTrue(machine.requestBytes() < QUOTA_BYTES / 2, "the store remembers everything");
    }
    assertEquals(first, deleteUnder(uuid(1)));
    assertEquals(first, deleteUnder(new RequestId("worker", 1, 1)));

    store.limit(100 * QUOTA_BYTES);
    assertEquals(first, deleteUnder(uuid(1_000)));
    store.limitUuids(100 * QUOTA_BYTES, 25 * QUOTA_BYTES);
    assertEquals(full, deleteUnder(uuid(1_001)), "the node's other groups have taken its part");
  }
}
