package io.raftkv.testkit.namespace;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.raftkv.application.api.Caller;
import io.raftkv.application.api.Refusal;
import io.raftkv.application.api.WriteReply;
import io.raftkv.application.api.auth.AccountReply;
import io.raftkv.application.api.auth.Accounts;
import io.raftkv.application.api.kv.ChangesReply;
import io.raftkv.application.api.kv.HistoryReply;
import io.raftkv.application.api.kv.KeyValueStore;
import io.raftkv.application.api.kv.KvRequest;
import io.raftkv.application.api.kv.LeaseReply;
import io.raftkv.application.api.kv.Leases;
import io.raftkv.application.api.kv.PageQuery;
import io.raftkv.application.api.kv.PageReply;
import io.raftkv.application.api.kv.ReadConsistency;
import io.raftkv.application.api.kv.ReadFailure;
import io.raftkv.application.api.kv.ReadReply;
import io.raftkv.application.api.kv.RevisionReply;
import io.raftkv.application.api.kv.SizesReply;
import io.raftkv.application.api.kv.Transaction;
import io.raftkv.application.api.kv.TxnReply;
import io.raftkv.application.api.watch.WatchQuery;
import io.raftkv.application.api.watch.WatchSignal;
import io.raftkv.application.api.watch.Watcher;
import io.raftkv.application.port.log.AppendReply;
import io.raftkv.application.port.log.ReplicatedLog;
import io.raftkv.application.port.log.ReplicatedState;
import io.raftkv.domain.BatchFormat;
import io.raftkv.domain.access.Role;
import io.raftkv.domain.access.Scope;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.CommandBatch;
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
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A root that is given out again begins with an empty past. */
final class TenancyTest {
  private static final ReadConsistency FRESH = ReadConsistency.LINEARIZABLE;
  private static final List<KeyRange> ALL = List.of(KeyRange.ALL);
  private static final Key KEY = Key.of("k");

  private final AtomicLong millis = new AtomicLong(1_700_000_000_000L);
  private volatile boolean hasOldMember;
  private final TestStore live =
      new TestStore(
          this::log, new Retention(1_000, 1 << 24), () -> Instant.ofEpochMilli(millis.get()));
  private final ScopedCallers callers = new ScopedCallers(live);
  private final Accounts accounts = live.access().accounts();
  private final Caller.Known former = tenant("former", "t/7/");
  private final long secretRevision = put(former, "secret");
  private final long secretMillis = millis.get() - 500;

  /** Returns a log that can refuse the newest format, as a cluster with an old member does. */
  private ReplicatedLog log(ReplicatedState state) {
    ScriptedLog log = new ScriptedLog(state);
    return (ReplicatedLog)
        Proxy.newProxyInstance(
            getClass().getClassLoader(),
            new Class<?>[] {ReplicatedLog.class},
            (_, method, arguments) ->
                hasOldMember
                        && method.getName().equals("append")
                        && ((CommandBatch) arguments[0]).commands().getFirst().format()
                            >= BatchFormat.THIRTEENTH
                    ? CompletableFuture.completedFuture(new AppendReply.Refused(Refusal.UPGRADING))
                    : method.invoke(log, arguments));
  }

  @AfterEach
  void close() {
    live.close();
  }

  private static Scope root(String prefix) {
    return Scope.rootedAt(Key.of(prefix));
  }

  private Caller.Known tenant(String name, String root) {
    return callers.caller(name, Role.WRITE, root(root));
  }

  private KeyValueStore store(Caller caller) {
    return live.access().access().store(caller);
  }

  private static Command.Put putOf(String value) {
    return new Command.Put(KEY, Value.of(value), Command.NO_DEADLINE, Precondition.NONE);
  }

  /** Writes the key, lets a second pass, and returns the revision. */
  private long put(Caller caller, String value) {
    assertInstanceOf(WriteReply.Applied.class, store(caller).put(putOf(value), null).join());
    millis.addAndGet(1_000);
    return live.store().revision();
  }

  private void deleteKey() {
    assertInstanceOf(
        WriteReply.Applied.class, store(former).delete(KEY, Precondition.NONE, null).join());
    millis.addAndGet(1_000);
  }

  private void deleteUser() {
    assertInstanceOf(
        AccountReply.Done.class,
        accounts.deleteUser(callers.admin(), former.principal().userId()).join());
  }

  private HistoryReply.Events events(Caller caller, Key key, long before, int limit) {
    return assertInstanceOf(
        HistoryReply.Events.class, store(caller).history(key, before, limit, FRESH).join());
  }

  private List<Long> history(Caller caller, Key key, long before) {
    return events(caller, key, before, 9).events().stream()
        .map(HistoryReply.Event::revision)
        .toList();
  }

  private List<ReadReply> pastReads(Caller caller, Key key) {
    return List.of(
        store(caller).execute(new KvRequest.Get(key, secretRevision, FRESH)).join(),
        store(caller).execute(new KvRequest.Get(key, 0, FRESH, secretMillis)).join());
  }

  private List<PageReply> pastScans(Caller caller) {
    PageQuery query = new PageQuery(ALL, secretRevision, false, 9, 999, FRESH, true);
    return List.of(
        store(caller).scan(query).join(), store(caller).scan(query.at(secretMillis)).join());
  }

  private List<Long> changes(Caller caller) {
    KvRequest.ListChanges list =
        new KvRequest.ListChanges(
            ALL, ChangesReply.Position.after(Long.MAX_VALUE), 0, 1, 9, FRESH, null);
    return assertInstanceOf(ChangesReply.Rows.class, store(caller).execute(list).join())
        .rows()
        .stream()
        .map(row -> row.position().revision())
        .toList();
  }

  private BlockingQueue<WatchSignal> watchFromStart(Caller caller) throws InterruptedException {
    BlockingQueue<WatchSignal> signals = new LinkedBlockingQueue<>();
    Watcher watcher =
        new Watcher() {
          @Override
          public boolean isReady() {
            return true;
          }

          @Override
          public void next(WatchSignal signal) {
            if (!(signal instanceof WatchSignal.Progress)) {
              signals.add(signal);
            }
          }
        };
    var _ =
        live.access()
            .access()
            .watches(caller)
            .open(
                new WatchQuery(KeyRange.ALL, Set.of(), 1, 0, false, Duration.ofHours(1)), watcher);
    assertInstanceOf(WatchSignal.Opened.class, next(signals));
    return signals;
  }

  private static WatchSignal next(BlockingQueue<WatchSignal> signals) throws InterruptedException {
    return Objects.requireNonNull(signals.poll(30, TimeUnit.SECONDS));
  }

  /** Checks every read of the past, for the former tenant's key under this name. */
  private void assertEmptyPast(Caller caller, Key key) throws InterruptedException {
    assertEquals(List.of(), history(caller, key, Long.MAX_VALUE));
    assertEquals(List.of(), history(caller, key, secretRevision + 1));
    pastReads(caller, key).forEach(reply -> assertInstanceOf(ReadReply.NotFound.class, reply));
    for (PageReply reply : pastScans(caller)) {
      PageReply.Page page = assertInstanceOf(PageReply.Page.class, reply);
      assertEquals(List.of(), page.entries());
      assertEquals(0, page.total());
    }
    assertEquals(
        new RevisionReply.Part(List.of(), List.of(), 0),
        store(caller).execute(new KvRequest.ReadRevision(ALL, 0, secretRevision, 0)).join());
    KvRequest.ListSizes sizes =
        new KvRequest.ListSizes(ALL, 99, FRESH, SizesReply.Place.first(99, 0));
    assertEquals(SizesReply.Past.none(null), store(caller).execute(sizes).join());
    assertEquals(List.of(), changes(caller));

    long own = put(caller, "own");
    assertEquals(List.of(own), changes(caller));
    assertFalse(events(caller, KEY, Long.MAX_VALUE, 1).hasMore());
    assertInstanceOf(
        ReadReply.Found.class, store(caller).execute(new KvRequest.Get(KEY, own, FRESH)).join());
    WatchSignal.Changed first =
        assertInstanceOf(WatchSignal.Changed.class, next(watchFromStart(caller)));
    assertEquals(own, first.of().revision());
    assertNull(first.shown().getFirst().before());
  }

  @Test
  void aNewTenantHasAnEmptyPast() throws InterruptedException {
    deleteKey();
    deleteUser();
    assertEmptyPast(tenant("next", "t/7/"), KEY);
    assertEquals(3, history(callers.admin(), Key.of("t/7/k"), Long.MAX_VALUE).size());
  }

  @Test
  void aRootAroundAFormerOneHasAnEmptyPast() throws InterruptedException {
    deleteKey();
    assertEmptyPast(tenant("outer", "t/"), Key.of("7/k"));
  }

  @Test
  void aDisabledUserKeepsNoRootInUse() throws InterruptedException {
    deleteKey();
    var _ = accounts.setDisabled(callers.admin(), former.principal().userId(), true).join();
    assertEmptyPast(tenant("next", "t/7/"), KEY);
  }

  @Test
  void aUserWhoseRootChangesGetsNeitherItsPastNorEarlierOutcomes() throws InterruptedException {
    Caller.Known moved = tenant("moved", "t/8/");
    Transaction.Operation write =
        new Transaction.Operation.Write(new Command.Delete(Key.of("x"), Precondition.NONE));
    Transaction txn =
        new Transaction(List.of(), List.of(write, new Transaction.Operation.Read(KEY)), List.of());
    RequestId id = new RequestId("c", 1);
    assertInstanceOf(TxnReply.Done.class, store(moved).txn(txn, id).join());
    BlockingQueue<WatchSignal> earlierWatch = watchFromStart(moved);
    deleteKey();
    deleteUser();

    var _ = accounts.setScope(callers.admin(), moved.principal().userId(), root("t/7/")).join();
    assertEquals(
        new TxnReply.Failed(new WriteReply.Applied(new Outcome.RequestIdReused())),
        store(callers.login("moved")).txn(txn, id).join());
    assertEmptyPast(callers.login("moved"), KEY);
    assertInstanceOf(WatchSignal.Denied.class, next(earlierWatch));
  }

  @Test
  void usersOfARootThatStaysInUseShareItsHistory() {
    deleteKey();
    UUID second = tenant("second", "t/7/").principal().userId();
    deleteUser();
    var _ = accounts.setScope(callers.admin(), second, root("t/7/")).join();
    for (Caller caller : List.of(callers.login("second"), tenant("third", "t/7/"))) {
      pastReads(caller, KEY).forEach(reply -> assertInstanceOf(ReadReply.Found.class, reply));
      assertEquals(2, changes(caller).size());
    }
  }

  /** An empty past would be false here, and a revert to it would delete the keys. */
  @Test
  void thePastOfARootThatCameWithKeysLooksCompacted() throws InterruptedException {
    long start = put(former, "left behind");
    var _ = accounts.setDisabled(callers.admin(), former.principal().userId(), true).join();
    Caller.Known next = tenant("next", "t/7/");
    assertNull(events(next, KEY, Long.MAX_VALUE, 1).events().getFirst().author());
    List<ReadFailure> compacted =
        List.of(
            new ReadFailure.Compacted(start), new ReadFailure.TimeCompacted(millis.get(), start));

    assertEquals(compacted, pastReads(next, KEY));
    assertEquals(compacted, pastScans(next));
    assertEquals(new WatchSignal.Compacted(1, start + 1), next(watchFromStart(next)));
    assertEquals(List.of(put(next, "own"), start), history(next, KEY, Long.MAX_VALUE));
    assertEquals(List.of(), history(next, KEY, start));
    assertInstanceOf(
        ReadReply.Found.class, store(next).execute(new KvRequest.Get(KEY, start, FRESH)).join());
  }

  @Test
  void duringAnUpgradeOnlyARootWithAPastMustWait() {
    deleteKey();
    deleteUser();
    hasOldMember = true;
    assertEquals(
        new AccountReply.Unavailable<>(Refusal.UPGRADING),
        accounts
            .addUser(callers.admin(), new Accounts.NewUser("next", null, Role.WRITE, root("t/7/")))
            .join());
    for (Caller caller : List.of(tenant("fresh", "t/8/"), callers.admin())) {
      assertInstanceOf(
          LeaseReply.Done.class,
          store(caller).leases().grant(Duration.ofMinutes(1), Leases.ANY_ID).join());
    }
  }
}
