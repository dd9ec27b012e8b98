package io.raftkv.testkit.access;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.raftkv.application.api.Caller;
import io.raftkv.application.api.Origin;
import io.raftkv.application.api.WriteReply;
import io.raftkv.application.api.auth.AccountReply;
import io.raftkv.application.api.auth.Accounts;
import io.raftkv.application.api.auth.AuthReply;
import io.raftkv.application.api.auth.Credentials;
import io.raftkv.application.api.auth.Roles;
import io.raftkv.application.api.auth.Sessions;
import io.raftkv.application.api.kv.KeyValueStore;
import io.raftkv.application.api.kv.LeaseReply;
import io.raftkv.application.api.kv.Leases;
import io.raftkv.application.api.kv.RangeDeletion;
import io.raftkv.application.api.kv.RangeDeletionReply;
import io.raftkv.domain.access.Denial;
import io.raftkv.domain.access.Permission;
import io.raftkv.domain.access.Role;
import io.raftkv.domain.access.Scope;
import io.raftkv.domain.access.User;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.Precondition;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.key.Value;
import io.raftkv.domain.mvcc.Retention;
import io.raftkv.testkit.ScriptedLog;
import io.raftkv.testkit.TestStore;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The leases and their keys as callers with different rights see them. */
final class LeaseAccessTest {
  private static final Origin HERE = Origin.of("127.0.0.1", true, "r1");
  private static final Duration LONG = Duration.ofMinutes(5);

  private final TestStore live =
      new TestStore(ScriptedLog::new, new Retention(100, 1 << 20), InstantSource.system());

  @BeforeEach
  void createFirstAdmin() {
    live.access().createFirstAdmin();
  }

  @AfterEach
  void close() {
    live.close();
  }

  private Caller.Known caller(Credentials credentials) {
    AuthReply reply = live.access().access().authenticate(credentials, HERE);
    return assertInstanceOf(
        Caller.Known.class, assertInstanceOf(AuthReply.Admitted.class, reply).caller());
  }

  private Caller.Known admin() {
    return caller(new Credentials.ApiKey(AccessUseCases.ADMIN_KEY));
  }

  private static <T> T done(AccountReply<T> reply) {
    if (reply instanceof AccountReply.Done<T>(T value)) {
      return value;
    }
    throw new AssertionError(reply);
  }

  private User add(String name, Role role, Scope scope) {
    Accounts.NewUser user = new Accounts.NewUser(name, "password-of-" + name, role, scope);
    return done(live.access().accounts().addUser(admin(), user).join());
  }

  private Caller.Known login(String name) {
    Sessions.Session session =
        done(live.access().sessions().login(HERE, name, "password-of-" + name).join());
    return caller(new Credentials.Bearer(session.token()));
  }

  private Leases leases(Caller caller) {
    return live.access().access().store(caller).leases();
  }

  private long leaseWith(String... keys) {
    long lease = done(leases(admin()).grant(LONG, Leases.ANY_ID)).id();
    for (String key : keys) {
      Command.Put put =
          new Command.Put(Key.of(key), Value.EMPTY, Command.NO_DEADLINE, Precondition.NONE, lease);
      assertInstanceOf(WriteReply.Applied.class, live.store().put(put, null).join());
    }
    return lease;
  }

  private static <T> T done(CompletableFuture<LeaseReply<T>> reply) {
    return switch (reply.join()) {
      case LeaseReply.Done<T>(T result) -> result;
      case LeaseReply.Failed<T>(WriteReply why) -> throw new AssertionError(why);
    };
  }

  private static <T> void assertDenied(Denial why, CompletableFuture<LeaseReply<T>> reply) {
    assertEquals(new LeaseReply.Failed<>(new WriteReply.Denied(why)), reply.join());
  }

  @Test
  void aReaderOnlyReads() {
    var _ = add("ann", Role.READ, Scope.ALL);
    Leases readers = leases(login("ann"));
    long lease = leaseWith("a");
    assertEquals(List.of(Key.of("a")), done(readers.show(lease, 9)).keys());
    assertEquals(1, done(readers.list(0, 9)).leases().size());
    assertDenied(Denial.ROLE, readers.grant(LONG, Leases.ANY_ID));
    assertDenied(Denial.ROLE, readers.renew(lease));
    assertDenied(Denial.ROLE, readers.revoke(lease));
  }

  @Test
  void aScopeHidesKeysAndKeepsThem() {
    var _ = add("ann", Role.WRITE, Scope.of(List.of(Key.of("app/"))));
    Leases scoped = leases(login("ann"));
    long mixed = leaseWith("app/a", "other");
    long foreign = leaseWith("other/too");
    assertEquals(List.of(Key.of("app/a")), done(scoped.show(mixed, 9)).keys());
    assertEquals(
        List.of(mixed), done(scoped.list(0, 9)).leases().stream().map(Leases.Held::id).toList());
    assertDenied(Denial.SCOPE, scoped.renew(foreign));
    assertEquals(LONG, done(scoped.renew(leaseWith("app/c"))).timeToLive());
    assertDenied(Denial.SCOPE, scoped.revoke(mixed));
    assertEquals(1, done(scoped.revoke(leaseWith("app/b"))).keys());
  }

  @Test
  void aLeaseWithoutKeysIsSafeFromOtherUsersWithScopes() {
    Scope app = Scope.of(List.of(Key.of("app/")));
    var _ = add("ann", Role.WRITE, app);
    var _ = add("bob", Role.WRITE, app);
    KeyValueStore ann = live.access().access().store(login("ann"));
    KeyValueStore bob = live.access().access().store(login("bob"));
    long lease = done(ann.leases().grant(LONG, Leases.ANY_ID)).id();
    Command.Put put =
        new Command.Put(
            Key.of("app/k"), Value.EMPTY, Command.NO_DEADLINE, Precondition.NONE, lease);

    assertDenied(Denial.OWNER, bob.leases().revoke(lease));
    assertDenied(Denial.OWNER, bob.leases().renew(lease));
    assertEquals(new WriteReply.Denied(Denial.OWNER), bob.put(put, null).join());
    assertEquals(lease, done(leases(admin()).renew(lease)).id());
    assertEquals(lease, done(leases(login("ann")).renew(lease)).id());

    assertInstanceOf(WriteReply.Applied.class, ann.put(put, null).join());
    assertEquals(1, done(bob.leases().revoke(lease)).keys(), "now its keys decide, as in etcd");
  }

  @Test
  void aLeaseOfAnEarlierVersionStillServesUsersWithScopes() {
    var _ = add("ann", Role.WRITE, Scope.of(List.of(Key.of("app/"))));
    var _ = live.groupCommit().submit(new Command.GrantLease(7, LONG.toMillis())).join();
    assertEquals(7, done(leases(login("ann")).renew(7)).id());
  }

  /**
   * The callers were admitted before they lost their rights, perhaps at a node that lags behind.
   */
  @Test
  void nobodyRenewsWithWithdrawnRights() {
    User ann = add("ann", Role.WRITE, Scope.ALL);
    long lease = leaseWith("a");
    Leases before = leases(login("ann"));
    var _ = add("bob", Role.READ, Scope.ALL);
    assertEquals(lease, done(before.renew(lease)).id(), "another user does not matter");
    var _ = done(live.access().accounts().setDisabled(admin(), ann.id(), true).join());
    assertDenied(Denial.USER_DISABLED, before.renew(lease));
    assertDenied(Denial.USER_DISABLED, before.show(lease, 1));
    assertDenied(Denial.USER_DISABLED, before.revoke(lease));
  }

  @Test
  void nobodyRenewsALeaseWhoseKeysHaveLeftTheirScope() {
    User ann = add("ann", Role.WRITE, Scope.ALL);
    Leases before = leases(login("ann"));

    var _ =
        done(
            live.access()
                .accounts()
                .setScope(admin(), ann.id(), Scope.of(List.of(Key.of("app/"))))
                .join());

    assertDenied(Denial.SCOPE, before.renew(leaseWith("other")));
    assertEquals(LONG, done(before.renew(leaseWith("app/a"))).timeToLive());
  }

  @Test
  void aDeletionShowsNoValueToACallerWhoMayNoLongerRead() {
    User ann = add("ann", Role.WRITE, Scope.NONE);
    KeyRange range = KeyRange.of(Key.of("a"));
    Roles roles = live.access().roles();
    var _ =
        done(
            roles
                .add(admin(), "writers", List.of(new Permission(Permission.Type.WRITE, range)))
                .join());
    var _ =
        done(
            roles
                .add(admin(), "readers", List.of(new Permission(Permission.Type.READ, range)))
                .join());
    var _ = done(roles.grantRole(admin(), ann.id(), "writers").join());
    var _ = done(roles.grantRole(admin(), ann.id(), "readers").join());
    KeyValueStore before = live.access().access().store(login("ann"));
    var _ = leaseWith("a");

    var _ = done(roles.revokeRole(admin(), ann.id(), "readers").join());
    RangeDeletionReply reply =
        before.deleteRange(new RangeDeletion(List.of(range), 0, 1 << 10, 0, null), null).join();

    RangeDeletionReply.Done deleted = assertInstanceOf(RangeDeletionReply.Done.class, reply);
    assertEquals(1, deleted.keys());
    assertEquals(List.of(), deleted.previous());
    assertFalse(deleted.hasAllPrevious());
  }
}
