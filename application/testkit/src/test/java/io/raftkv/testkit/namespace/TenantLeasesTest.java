package io.raftkv.testkit.namespace;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.application.api.Caller;
import io.raftkv.application.api.WriteReply;
import io.raftkv.application.api.kv.KeyValueStore;
import io.raftkv.application.api.kv.LeaseReply;
import io.raftkv.application.api.kv.Leases;
import io.raftkv.application.api.kv.OrderedTransaction;
import io.raftkv.application.api.kv.OrderedTxnReply;
import io.raftkv.application.api.kv.Transaction;
import io.raftkv.application.api.kv.TxnReply;
import io.raftkv.application.api.lock.LockReply;
import io.raftkv.application.api.lock.Locks;
import io.raftkv.domain.access.Denial;
import io.raftkv.domain.access.Role;
import io.raftkv.domain.access.Scope;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.Outcome;
import io.raftkv.domain.command.Precondition;
import io.raftkv.domain.command.RequestId;
import io.raftkv.domain.command.TxnTree;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRanges;
import io.raftkv.domain.key.Value;
import io.raftkv.domain.mvcc.Retention;
import io.raftkv.domain.shard.ShardCommand;
import io.raftkv.testkit.ScopedCallers;
import io.raftkv.testkit.ScriptedLog;
import io.raftkv.testkit.TestStore;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A lease belongs to the root that granted it, and does not exist for other roots. */
final class TenantLeasesTest {
  private static final Duration LIFE = Duration.ofMinutes(5);
  private static final WriteReply NOT_FOUND = new WriteReply.Applied(new Outcome.LeaseNotFound());
  private static final Key KEY = Key.of("k");

  private final TestStore live =
      new TestStore(ScriptedLog::new, new Retention(1_000, 1 << 24), InstantSource.system());
  private final ScopedCallers callers = new ScopedCallers(live);
  private final Caller.Known betaUser = callers.caller("beta", Role.WRITE, root("t/beta/"));
  private final KeyValueStore beta = live.access().access().store(betaUser);
  private final KeyValueStore acme = callers.store("acme", Role.WRITE, root("t/acme/"));

  @AfterEach
  void close() {
    live.close();
  }

  private static Scope root(String prefix) {
    return Scope.rootedAt(Key.of(prefix));
  }

  private static <T> T done(CompletableFuture<LeaseReply<T>> reply) {
    return switch (reply.join()) {
      case LeaseReply.Done<T>(T result) -> result;
      case LeaseReply.Failed<T>(WriteReply why) -> throw new AssertionError(why);
    };
  }

  private static long grant(KeyValueStore store, long id) {
    return done(store.leases().grant(LIFE, id)).id();
  }

  private static List<Long> listed(KeyValueStore store, int limit) {
    return done(store.leases().list(0, limit)).leases().stream().map(Leases.Held::id).toList();
  }

  private static Command.Put put(Key key, long lease) {
    return new Command.Put(key, Value.EMPTY, Command.NO_DEADLINE, Precondition.NONE, lease);
  }

  private static void attach(KeyValueStore store, long lease) {
    WriteReply reply = store.put(put(KEY, lease), null).join();
    assertInstanceOf(
        Outcome.Written.class, assertInstanceOf(WriteReply.Applied.class, reply).outcome());
  }

  private static OrderedTransaction writing(TxnTree.Write write) {
    return new OrderedTransaction(
        List.of(), List.of(new OrderedTransaction.Operation.Write(write)), List.of());
  }

  private static void assertOutOfReach(KeyValueStore store, Key key, long id) {
    Leases leases = store.leases();
    assertFalse(listed(store, 100).contains(id));
    assertEquals(new LeaseReply.Failed<>(NOT_FOUND), leases.show(id, 9).join());
    assertEquals(new LeaseReply.Failed<>(NOT_FOUND), leases.renew(id).join());
    assertEquals(new LeaseReply.Failed<>(NOT_FOUND), leases.revoke(id).join());
    assertTrue(done(leases.hasOnly(id, KeyRanges.NONE)));
    Command.Put put = put(key, id);
    assertEquals(NOT_FOUND, store.put(put, null).join());
    assertEquals(NOT_FOUND, store.batch(List.of(put), null).join());
    Transaction txn =
        new Transaction(List.of(), List.of(new Transaction.Operation.Write(put)), List.of());
    assertEquals(new TxnReply.Failed(NOT_FOUND), store.txn(txn, null).join());
    var _ = store.put(put(key, Command.NO_LEASE), null).join();
    OrderedTransaction nested =
        new OrderedTransaction(
            List.of(),
            List.of(new OrderedTransaction.Operation.Nested(writing(new TxnTree.Write.Put(put)))),
            List.of());
    TxnTree.Write rewrite = new TxnTree.Write.Rewrite(key, null, new TxnTree.Lifetime(0, id));
    for (OrderedTransaction ordered : List.of(nested, writing(rewrite))) {
      assertEquals(new OrderedTxnReply.Failed(NOT_FOUND), store.txn(ordered, null).join());
    }
  }

  @Test
  void leasesOfAnotherRootDoNotExist() {
    long withKey = grant(acme, Leases.ANY_ID);
    attach(acme, withKey);
    long chosen = grant(acme, 7);
    KeyValueStore team = callers.store("team", Role.WRITE, Scope.of(List.of(Key.of("team/"))));

    for (long id : List.of(withKey, chosen)) {
      assertOutOfReach(beta, KEY, id);
      assertOutOfReach(team, Key.of("team/k"), id);
    }
    Locks.Request lock = new Locks.Request(KEY, chosen, LIFE, Value.EMPTY, Duration.ZERO, false);
    assertEquals(
        new LockReply.Failed<>(NOT_FOUND),
        live.access().access().locks(betaUser).acquire(lock).reply().join());
    assertInstanceOf(LeaseReply.Failed.class, beta.leases().grant(LIFE, chosen).join());

    assertEquals(List.of(chosen, withKey), listed(acme, 100));
    assertEquals(chosen, done(acme.leases().renew(chosen)).id());
    assertEquals(1, done(acme.leases().revoke(withKey)).keys());
  }

  @Test
  void leasesOfUsersWithoutARootDoNotExistForARoot() {
    assertOutOfReach(beta, KEY, grant(callers.store("all", Role.WRITE, Scope.ALL), 7));
  }

  @Test
  void usersWithTheSameRootOrAllItsKeysReachALease() {
    long id = grant(acme, Leases.ANY_ID);
    for (Scope scope : List.of(root("t/acme/"), Scope.ALL)) {
      KeyValueStore other = callers.store("user" + scope.bytes(), Role.WRITE, scope);
      assertEquals(List.of(id), listed(other, 100));
      assertEquals(id, done(other.leases().renew(id)).id());
    }
    KeyValueStore outer = callers.store("outer", Role.WRITE, root("t/"));
    assertOutOfReach(outer, KEY, id);
    attach(acme, id);
    assertEquals(List.of(id), listed(outer, 100));
    assertEquals(id, done(outer.leases().renew(id)).id());
    assertOutOfReach(callers.store("inner", Role.WRITE, root("t/acme/in/")), KEY, id);
  }

  @Test
  void theLeasesOfAFormerTenantDoNotExist() {
    long id = grant(live.access().access().store(betaUser), Leases.ANY_ID);
    var _ =
        live.access().accounts().deleteUser(callers.admin(), betaUser.principal().userId()).join();
    assertOutOfReach(callers.store("next", Role.WRITE, root("t/beta/")), KEY, id);
  }

  /** Grants a lease as a store without tenants and credentials does, and attaches a key to it. */
  private long grantWithoutOwner(long id, String... keys) {
    var _ = live.groupCommit().submit(new Command.GrantLease(id, LIFE.toMillis())).join();
    for (String key : keys) {
      var _ = live.store().put(put(Key.of(key), id), null).join();
    }
    return id;
  }

  /** The id may have gone to another root since the node authorized the revocation. */
  @Test
  void theStateMachineAuthorizesARevocationByTheOwner() {
    Command revoke = new Command.RevokeLease(grant(acme, 7));

    assertEquals(
        new WriteReply.Denied(Denial.SCOPE),
        live.groupCommit()
            .submit(new Command.Authenticated(betaUser.authContext(), revoke))
            .join());
  }

  @Test
  void aRetryGetsItsAnswerAfterItsLeaseHasGoneToAnotherRoot() {
    RequestId id = new RequestId("c", 1);
    WriteReply first = acme.put(put(KEY, grant(acme, 7)), id).join();
    var _ = done(acme.leases().revoke(7));
    var _ = grant(beta, 7);

    assertEquals(first, acme.put(put(KEY, 7), id).join());
  }

  @Test
  void aLeaseWithoutAnOwnerBelongsToTheRootOfItsKeys() {
    assertOutOfReach(beta, KEY, grantWithoutOwner(6));
    long id = grantWithoutOwner(7, "t/acme/k");
    assertEquals(id, done(acme.leases().renew(id)).id());
    assertOutOfReach(beta, KEY, id);
    long ofBeta = grantWithoutOwner(8, "t/beta/k");
    // A group with keys of the lease in a shard cannot tell whose the lease is, so a page can
    // consist of foreign leases.
    Command lend = new Command.ShardOp(new ShardCommand.RegisterLeases(1, List.of(id)));
    var _ = live.groupCommit().submit(lend).join();
    assertEquals(List.of(ofBeta), listed(beta, 1));
    assertEquals(List.of(id), listed(acme, 100));
    assertEquals(1, done(acme.leases().revoke(id)).keys());
  }

  /** A root could attach its key to the lease of another one before leases had owners. */
  @Test
  void noRootEndsOrKeepsALeaseThatHasKeysOfAnotherRoot() {
    long id = grantWithoutOwner(7, "t/acme/k", "t/beta/old");
    WriteReply denied = new WriteReply.Denied(Denial.SCOPE);
    assertEquals(List.of(Key.of("old")), done(beta.leases().show(id, 9)).keys());
    assertEquals(new LeaseReply.Failed<>(denied), beta.leases().revoke(id).join());
    assertEquals(new LeaseReply.Failed<>(denied), beta.leases().renew(id).join());
    assertEquals(denied, beta.put(put(KEY, id), null).join());

    var _ = beta.delete(Key.of("old"), Precondition.NONE, null).join();
    assertOutOfReach(beta, KEY, id);
    assertEquals(id, done(acme.leases().renew(id)).id());
  }
}
