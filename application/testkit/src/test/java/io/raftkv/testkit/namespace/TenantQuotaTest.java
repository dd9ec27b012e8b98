package io.raftkv.testkit.namespace;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.raftkv.application.admission.Admission;
import io.raftkv.application.admission.AdmissionControl;
import io.raftkv.application.admission.LocalOnly;
import io.raftkv.application.admission.SecurityGate;
import io.raftkv.application.admission.StatusFilter;
import io.raftkv.application.api.Caller;
import io.raftkv.application.api.Refusal;
import io.raftkv.application.api.WriteReply;
import io.raftkv.application.api.admin.NodeStatus;
import io.raftkv.application.api.admin.NodeStatusProvider;
import io.raftkv.application.api.admin.Shards;
import io.raftkv.application.api.admin.StoreStatistics;
import io.raftkv.application.api.auth.AccessControl;
import io.raftkv.application.api.auth.AccountReply;
import io.raftkv.application.api.auth.Accounts;
import io.raftkv.application.api.kv.KeyValueStore;
import io.raftkv.application.api.kv.LeaseReply;
import io.raftkv.application.api.kv.Leases;
import io.raftkv.application.api.kv.Transaction;
import io.raftkv.application.api.lock.LockReply;
import io.raftkv.application.api.lock.Locks;
import io.raftkv.application.api.watch.Watch;
import io.raftkv.application.api.watch.WatchQuery;
import io.raftkv.application.api.watch.WatchSignal;
import io.raftkv.application.api.watch.Watcher;
import io.raftkv.application.fairness.Fairness;
import io.raftkv.application.port.auth.RateLimiter;
import io.raftkv.domain.access.Action;
import io.raftkv.domain.access.Decision;
import io.raftkv.domain.access.Role;
import io.raftkv.domain.access.Scope;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.Outcome;
import io.raftkv.domain.command.Precondition;
import io.raftkv.domain.command.RequestId;
import io.raftkv.domain.dedup.RequestLimits;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.key.Value;
import io.raftkv.domain.mvcc.MemoryEstimate;
import io.raftkv.domain.mvcc.Retention;
import io.raftkv.domain.shard.ShardCommand;
import io.raftkv.domain.shard.ShardEntry;
import io.raftkv.testkit.ScopedCallers;
import io.raftkv.testkit.ScriptedLog;
import io.raftkv.testkit.TestStore;
import io.raftkv.testkit.time.RealTime;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The memory of a root counts against its quota. A root sees no figures of other users. */
final class TenantQuotaTest {
  private static final Scope ACME = Scope.rootedAt(Key.of("t/acme/"));
  private static final KeyRange RANGE = ACME.ranges().parts().getFirst();
  private static final int QUOTA = 4_000;
  private static final WriteReply FULL = new WriteReply.Refused(Refusal.OVER_QUOTA);

  private final TestStore live =
      new TestStore(ScriptedLog::new, new Retention(1_000, 1 << 24), InstantSource.system());
  private final ScopedCallers callers = new ScopedCallers(live);
  private final AccessControl access = live.access().access();
  private final Caller.Known acme = callers.caller("acme", Role.WRITE, ACME);
  private final Caller beta = callers.caller("beta", Role.WRITE, Scope.rootedAt(Key.of("t/beta/")));

  TenantQuotaTest() {
    for (ShardCommand step :
        List.of(
            new ShardCommand.Add(RANGE, Map.of("n1", "host:7000"), false),
            new ShardCommand.KeepTogether(new ShardEntry.NoSplitRange(RANGE, QUOTA)))) {
      var _ = live.groupCommit().submit(new Command.ShardOp(step)).join();
    }
  }

  @AfterEach
  void close() {
    live.close();
  }

  private LeaseReply<Leases.Held> grant(Caller caller, long id) {
    return access.store(caller).leases().grant(Duration.ofMinutes(5), id).join();
  }

  private void fillWithLeases() {
    for (int id = 1; id <= QUOTA / MemoryEstimate.LEASE_BYTES; id++) {
      assertInstanceOf(LeaseReply.Done.class, grant(acme, id));
    }
  }

  private WriteReply put(Caller caller, String key, @Nullable RequestId id) {
    return access
        .store(caller)
        .put(new Command.Put(Key.of(key), Value.EMPTY, Command.NO_DEADLINE, Precondition.NONE), id)
        .join();
  }

  private record Opening(Watch watch, WatchSignal first) {}

  private Opening watch(Caller caller) {
    CompletableFuture<WatchSignal> first = new CompletableFuture<>();
    Watch watch =
        access
            .watches(caller)
            .open(
                new WatchQuery(KeyRange.ALL, Set.of(), 0, 0, false, Duration.ofHours(1)),
                new Watcher() {
                  @Override
                  public boolean isReady() {
                    return true;
                  }

                  @Override
                  public void next(WatchSignal signal) {
                    first.complete(signal);
                  }
                });
    return new Opening(watch, first.orTimeout(30, TimeUnit.SECONDS).join());
  }

  @Test
  void leasesEndAtTheQuotaOfTheirRoot() {
    fillWithLeases();

    assertEquals(new LeaseReply.Failed<>(FULL), grant(acme, 100));
    assertInstanceOf(LeaseReply.Done.class, grant(beta, 101));
    assertEquals(QUOTA, access.bytesOutside(RANGE));
    var _ = access.store(acme).leases().revoke(1).join();
    assertInstanceOf(LeaseReply.Done.class, grant(acme, 100));
  }

  @Test
  void aFullRootHasAQuarterOfItsQuotaForWatches() {
    fillWithLeases();

    Opening one = watch(acme);
    assertInstanceOf(WatchSignal.Opened.class, one.first());
    Opening refused = watch(acme);
    assertEquals(new WatchSignal.Refused(Refusal.OVER_QUOTA), refused.first());
    assertInstanceOf(WatchSignal.Opened.class, watch(beta).first());

    refused.watch().cancel();
    one.watch().cancel();
    one.watch().cancel();
    assertEquals(QUOTA, access.bytesOutside(RANGE));
    assertInstanceOf(WatchSignal.Opened.class, watch(acme).first());
  }

  /** Requests with one lease share their key, which counts only once. */
  @Test
  void theValueOfEachWaiterForALockCounts() {
    var _ = grant(acme, 1);
    var _ = grant(acme, 2);
    Locks locks = access.locks(acme);
    Key name = Key.of("job");
    Value value = Value.wrap(new byte[QUOTA / 3]);
    Duration life = Duration.ofMinutes(5);
    Locks.Request holder = new Locks.Request(name, 1, life, Value.EMPTY, Locks.UNLIMITED, false);
    assertInstanceOf(LockReply.Done.class, locks.acquire(holder).reply().join());
    Locks.Request waiter = new Locks.Request(name, 2, life, value, Locks.UNLIMITED, false);

    Locks.Pending<Locks.Acquired> first = locks.acquire(waiter);
    LockReply<Locks.Acquired> second = locks.acquire(waiter).reply().getNow(null);

    assertEquals(new LockReply.Failed<>(FULL), second);
    assertFalse(first.reply().isDone());
    first.cancel();
    var _ = first.reply().join();
    assertEquals(2 * MemoryEstimate.LEASE_BYTES, access.bytesOutside(RANGE));
  }

  @Test
  void aFullRootHasAQuarterOfItsQuotaForApiKeys() {
    fillWithLeases();
    Accounts accounts = live.access().accounts();
    Accounts.NewKey key = new Accounts.NewKey("app", Role.READ, ACME, null);

    assertInstanceOf(AccountReply.Done.class, accounts.addKey(acme, key).join());
    assertEquals(
        new AccountReply.Unavailable<>(Refusal.OVER_QUOTA), accounts.addKey(acme, key).join());
  }

  @Test
  void aRootLeavesRoomForTheIdempotencyKeysOfOthers() {
    WriteReply tooMany = new WriteReply.Applied(new Outcome.TooManyClients());
    int clients = 0;
    while (!put(beta, "k", new RequestId("c" + clients, 1)).equals(tooMany)) {
      clients++;
    }

    assertEquals(RequestLimits.STANDARD.clients() / 2, clients);
    assertNotEquals(tooMany, put(beta, "k", new RequestId("c0", 2)));
    assertNotEquals(tooMany, put(acme, "k", new RequestId("c0", 1)));
  }

  /** No shard would serve them, so the first group would remember them. */
  @Test
  void requestsWithoutKeysAreNotRemembered() {
    KeyValueStore store = access.store(acme);

    var _ = store.batch(List.of(), new RequestId("a", 1)).join();
    var _ =
        store.txn(new Transaction(List.of(), List.of(), List.of()), new RequestId("b", 1)).join();

    assertEquals(0, live.machine().requestBytes());
  }

  @Test
  void aTenantSeesOnlyItsOwnFigures() {
    var _ = put(acme, "a", null);
    var _ = put(beta, "a", null);
    var _ = grant(acme, 1);
    var _ = grant(beta, 2);
    NodeStatusProvider node =
        new NodeStatusProvider() {
          @Override
          public NodeStatus status() {
            throw new UnsupportedOperationException();
          }

          @Override
          public StoreStatistics statistics() {
            return live.store().statistics();
          }
        };
    Admission admitted =
        new AdmissionControl(
                access,
                RateLimiter.NONE,
                RealTime.SCHEDULER,
                SecurityGate.OPEN,
                LocalOnly.OFF,
                Fairness.withDefaults(RealTime.SCHEDULER))
            .admit(acme, Action.READ_STATUS, "stats");
    StatusFilter figures = assertInstanceOf(Admission.Granted.class, admitted).statusFilter();

    StoreStatistics seen = figures.statistics(node, Shards.ALONE).join();

    StoreStatistics.Cache none = new StoreStatistics.Cache(0, 0, 0, 0);
    assertEquals(
        new StoreStatistics(
            0,
            0,
            0,
            1,
            MemoryEstimate.LEASE_BYTES,
            QUOTA,
            2,
            0,
            "",
            none,
            new StoreStatistics.Heap(MemoryEstimate.LEASE_BYTES, QUOTA)),
        seen);
    assertEquals(List.of(), figures.shards(Shards.ALONE));
    assertInstanceOf(Decision.Denied.class, access.permit(acme, Action.READ_METRICS, "metrics"));
  }
}
