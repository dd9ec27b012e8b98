package io.raftkv.testkit.access;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.raftkv.application.api.Caller;
import io.raftkv.application.api.WriteReply;
import io.raftkv.application.api.auth.AccessControl;
import io.raftkv.application.api.auth.AccountReply;
import io.raftkv.application.api.auth.AuthReply;
import io.raftkv.application.api.auth.Roles;
import io.raftkv.application.api.kv.KeyValueStore;
import io.raftkv.application.api.kv.KvRequest;
import io.raftkv.application.api.kv.LeaseReply;
import io.raftkv.application.api.kv.Leases;
import io.raftkv.application.api.kv.OrderedTransaction;
import io.raftkv.application.api.kv.OrderedTxnReply;
import io.raftkv.application.api.kv.RangeDeletion;
import io.raftkv.application.api.kv.RangeDeletionReply;
import io.raftkv.application.api.kv.Transaction;
import io.raftkv.application.api.kv.TxnReply;
import io.raftkv.application.api.lock.LockReply;
import io.raftkv.application.api.lock.Locks;
import io.raftkv.domain.access.Action;
import io.raftkv.domain.access.Denial;
import io.raftkv.domain.access.Permission;
import io.raftkv.domain.access.Role;
import io.raftkv.domain.access.Scope;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.Comparison;
import io.raftkv.domain.command.Precondition;
import io.raftkv.domain.command.TxnTree;
import io.raftkv.domain.command.TxnTree.Condition;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.key.Value;
import io.raftkv.domain.mvcc.Retention;
import io.raftkv.testkit.ScopedCallers;
import io.raftkv.testkit.ScriptedLog;
import io.raftkv.testkit.TestStore;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The requests of a caller who was admitted with all keys, and has fewer rights since. */
final class NarrowedRightsTest {
  private static final Key OWN = Key.of("own/k");
  private static final Key OTHER = Key.of("other/k");
  private static final Scope NARROW = Scope.of(List.of(Key.of("own/")));
  private static final Duration LONG = Duration.ofMinutes(5);

  private final TestStore live =
      new TestStore(ScriptedLog::new, new Retention(100, 1 << 20), InstantSource.system());
  private final ScopedCallers callers = new ScopedCallers(live);
  private final AccessControl access = live.access().access();
  private final Caller.Known boss = callers.caller("boss", Role.ADMIN, Scope.ALL);
  private final Caller.Known ann = callers.caller("ann", Role.WRITE, Scope.ALL);

  @AfterEach
  void close() {
    live.close();
  }

  private void narrow(Scope scope) {
    var reply = live.access().accounts().setScope(boss, ann.principal().userId(), scope);
    assertInstanceOf(AccountReply.Done.class, reply.join());
  }

  /** Leaves the right to change all keys, and to read none. */
  private void onlyWrite() {
    narrow(Scope.NONE);
    Roles roles = live.access().roles();
    List<Permission> write = List.of(new Permission(Permission.Type.WRITE, KeyRange.ALL));
    assertInstanceOf(AccountReply.Done.class, roles.add(boss, "blind", write).join());
    var reply = roles.grantRole(boss, ann.principal().userId(), "blind");
    assertInstanceOf(AccountReply.Done.class, reply.join());
  }

  private void disable() {
    var reply = live.access().accounts().setDisabled(boss, ann.principal().userId(), true);
    assertInstanceOf(AccountReply.Done.class, reply.join());
  }

  private KeyValueStore readmitted() {
    AuthReply now = access.confirm(ann, Action.WRITE_KEYS);
    return access.store(assertInstanceOf(AuthReply.Admitted.class, now).caller());
  }

  private static Command.Put put(Key key) {
    return new Command.Put(key, Value.of("v"), Command.NO_DEADLINE, Precondition.NONE);
  }

  private static CompletableFuture<LockReply<Locks.Acquired>> acquire(Locks locks, Key name) {
    return locks
        .acquire(new Locks.Request(name, Command.NO_LEASE, LONG, Value.EMPTY, Duration.ZERO, false))
        .reply();
  }

  private static <T> T done(CompletableFuture<LockReply<T>> reply) {
    if (reply.join() instanceof LockReply.Done<T>(T result)) {
      return result;
    }
    throw new AssertionError(reply.join());
  }

  private static <T> void assertDenied(Denial why, CompletableFuture<LockReply<T>> reply) {
    assertEquals(new LockReply.Failed<>(new WriteReply.Denied(why)), reply.join());
  }

  private static List<Key> names(Locks locks) {
    return done(locks.list(new byte[0], null, 9)).locks().stream()
        .map(Locks.NamedQueue::name)
        .toList();
  }

  @Test
  void locksOutsideTheScopeAreNeitherShownNorListed() {
    Locks locks = access.locks(ann);
    var _ = done(acquire(locks, OWN));
    var _ = done(acquire(locks, OTHER));
    assertEquals(List.of(OTHER, OWN), names(locks));

    narrow(NARROW);

    assertEquals(List.of(OWN), names(locks));
    assertEquals(1, done(locks.show(OWN)).contenders().size());
    assertDenied(Denial.SCOPE, locks.show(OTHER));
    assertEquals("ann read_keys other/k DENIED scope", live.access().audit().lines().getLast());
  }

  @Test
  void aPartOfAQueueGivesNoRightToTheLock() {
    Locks locks = access.locks(ann);
    Locks.Contender holder = done(acquire(locks, OWN)).contender();
    Scope part = Scope.of(List.of(holder.key()));
    Locks partial = access.locks(callers.caller("bob", Role.WRITE, part));

    assertEquals(List.of(), names(partial));
    assertDenied(Denial.SCOPE, partial.show(OWN));
    assertDenied(Denial.SCOPE, partial.proclaim(OWN, holder.lease(), holder.token(), Value.EMPTY));

    var _ = done(locks.proclaim(OWN, holder.lease(), holder.token(), Value.EMPTY));
    narrow(part);
    assertEquals(List.of(), names(locks));
  }

  @Test
  void withoutTheRightToReadAWriteRevealsNothing() {
    onlyWrite();
    KeyValueStore store = readmitted();
    var conditional = new KvRequest.Delete(OWN, new Precondition.VersionIs(1), null);
    var withValues =
        new KvRequest.DeleteRange(new RangeDeletion(List.of(KeyRange.ALL), 0, 99, 0, null), null);

    assertInstanceOf(WriteReply.Applied.class, store.put(put(OWN), null).join());
    assertEquals(conditional.denied(Denial.SCOPE), store.execute(conditional).join());
    assertEquals(withValues.denied(Denial.SCOPE), store.execute(withValues).join());
    assertInstanceOf(
        RangeDeletionReply.Done.class,
        store.deleteRange(new RangeDeletion(List.of(KeyRange.ALL), 0, 0), null).join());
  }

  @Test
  void aTransactionWithholdsWhatItMayNoLongerRead() {
    var write = new Transaction.Operation.Write(put(OWN));
    var read = new Transaction.Operation.Read(OTHER);
    Transaction both = new Transaction(List.of(), List.of(write, read), List.of());
    assertInstanceOf(TxnReply.Done.class, access.store(ann).txn(both, null).join());

    narrow(NARROW);

    assertInstanceOf(TxnReply.Unread.class, access.store(ann).txn(both, null).join());
  }

  @Test
  void anOrderedTransactionWithholdsWhatItMayNoLongerRead() {
    var write = new OrderedTransaction.Operation.Write(new TxnTree.Write.Put(put(OWN)));
    var read = new OrderedTransaction.Operation.Read(KeyRange.of(OTHER), false, 9, false);
    Condition absent =
        new Condition(
            KeyRange.of(OTHER), Comparison.Relation.EQUAL, new Comparison.Operand.Version(0));
    var denied = new OrderedTxnReply.Failed(new WriteReply.Denied(Denial.SCOPE));

    narrow(NARROW);

    assertInstanceOf(OrderedTxnReply.Done.class, ordered(List.of(), write));
    assertInstanceOf(OrderedTxnReply.Unread.class, ordered(List.of(), write, read));
    assertEquals(denied, ordered(List.of(), read));
    assertEquals(denied, ordered(List.of(absent)));
    assertEquals(denied, ordered(List.of(absent), write));
  }

  private OrderedTxnReply ordered(
      List<Condition> conditions, OrderedTransaction.Operation... then) {
    var transaction = new OrderedTransaction(conditions, List.of(then), List.of(), 99);
    return access.store(ann).txn(transaction, null).join();
  }

  @Test
  void aDeniedLeaseIsAudited() {
    disable();

    assertEquals(
        new LeaseReply.Failed<>(new WriteReply.Denied(Denial.USER_DISABLED)),
        access.store(ann).leases().grant(LONG, Leases.ANY_ID).join());
    assertEquals("ann write_keys  DENIED user_disabled", live.access().audit().lines().getLast());
  }

  @Test
  void aFormerAdminDoesNotCompact() {
    Caller.Known former = callers.caller("bob", Role.ADMIN, Scope.ALL);
    var _ = live.store().put(put(OWN), null).join();
    var _ = live.access().accounts().setRole(boss, former.principal().userId(), Role.WRITE).join();

    assertEquals(
        new WriteReply.Denied(Denial.ROLE),
        access
            .store(former)
            .execute(new KvRequest.Compact(live.machine().view().revision()))
            .join());
    assertEquals("bob compact  DENIED role", live.access().audit().lines().getLast());
  }

  @Test
  void aWriteReachesNeitherKeysNorLeasesOutsideTheScope() {
    long lease = done(acquire(access.locks(ann), OTHER)).contender().lease();
    var leased = new Command.Put(OWN, Value.EMPTY, Command.NO_DEADLINE, Precondition.NONE, lease);
    var _ = live.store().put(put(OWN), null).join();
    narrow(NARROW);

    assertEquals(new WriteReply.Denied(Denial.SCOPE), readmitted().put(leased, null).join());
    var reply =
        readmitted().deleteRange(new RangeDeletion(List.of(KeyRange.ALL), 0, 0), null).join();
    assertEquals(1, assertInstanceOf(RangeDeletionReply.Done.class, reply).keys());
  }
}
