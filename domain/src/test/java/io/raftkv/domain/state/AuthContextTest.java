package io.raftkv.domain.state;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.raftkv.domain.access.Access;
import io.raftkv.domain.access.AccessChange;
import io.raftkv.domain.access.AccessRefusal;
import io.raftkv.domain.access.Actor;
import io.raftkv.domain.access.AuthContext;
import io.raftkv.domain.access.Denial;
import io.raftkv.domain.access.NamedRole;
import io.raftkv.domain.access.Permission;
import io.raftkv.domain.access.Role;
import io.raftkv.domain.access.Scope;
import io.raftkv.domain.access.User;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.CommandBatch;
import io.raftkv.domain.command.Comparison;
import io.raftkv.domain.command.LogEntry;
import io.raftkv.domain.command.Outcome;
import io.raftkv.domain.command.Precondition;
import io.raftkv.domain.command.RequestId;
import io.raftkv.domain.hash.StateDigest;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.key.Value;
import io.raftkv.domain.mvcc.Retention;
import io.raftkv.domain.snapshot.StateImage;
import io.raftkv.domain.snapshot.StateLoader;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests commands with a sender, whose rights are checked when the command is applied. */
final class AuthContextTest {
  private static final User WRITER = Access.user(2, "writer", Role.WRITE, "app/");
  private static final User OTHER = Access.user(3, "other", Role.WRITE);
  private static final Actor BY_WRITER = Access.byToken(WRITER);

  private final StateMachine machine =
      new StateMachine(new Retention(100, 1 << 20), ChangeListener.NONE);
  private long index;

  @BeforeEach
  void createUsers() {
    apply(new Command.ChangeAccess(new AccessChange.CreateFirstAdmin(Access.ADMIN, null)));
    apply(new Command.ChangeAccess(new AccessChange.AddUser(WRITER)));
    apply(new Command.ChangeAccess(new AccessChange.AddUser(OTHER)));
  }

  private Outcome apply(Command command) {
    index++;
    return machine
        .apply(new LogEntry(index, new CommandBatch(1_000 + index, List.of(command))))
        .getFirst();
  }

  private static Command.Put put(String key) {
    return new Command.Put(
        Key.of(key), Value.wrap(new byte[] {1}), Command.NO_DEADLINE, Precondition.NONE);
  }

  private static Command by(Actor actor, long authRevision, Command command) {
    return new Command.Authenticated(new AuthContext(actor, authRevision), command);
  }

  private Command now(Actor actor, Command command) {
    return by(actor, machine.authState().revision(), command);
  }

  @Test
  void appliesAnAcceptedCommandWhileTheAuthStateIsUnchanged() {
    assertInstanceOf(Outcome.Written.class, apply(now(BY_WRITER, put("app/a"))));
  }

  @Test
  void deniesACommandWhoseSenderHasLostTheRight() {
    long before = machine.authState().revision();
    apply(new Command.ChangeAccess(new AccessChange.SetDisabled(WRITER.id(), true, 9)));
    long revision = machine.view().revision();
    assertEquals(
        new Outcome.Denied(Denial.USER_DISABLED), apply(by(BY_WRITER, before, put("app/a"))));
    apply(new Command.ChangeAccess(new AccessChange.SetDisabled(WRITER.id(), false, 9)));
    apply(new Command.ChangeAccess(new AccessChange.SetRole(WRITER.id(), Role.READ, 9)));
    assertEquals(new Outcome.Denied(Denial.ROLE), apply(by(BY_WRITER, before, put("app/a"))));
    apply(new Command.ChangeAccess(new AccessChange.SetRole(WRITER.id(), Role.WRITE, 9)));
    apply(
        new Command.ChangeAccess(new AccessChange.SetScope(WRITER.id(), Access.scope("zoo/"), 9)));
    assertEquals(new Outcome.Denied(Denial.SCOPE), apply(by(BY_WRITER, before, put("app/a"))));
    assertEquals(revision, machine.view().revision());
    assertNull(machine.keySpace().newest(Key.of("app/a")));
  }

  @Test
  void appliesACommandAfterAChangeOfAnotherUser() {
    long before = machine.authState().revision();
    apply(new Command.ChangeAccess(new AccessChange.SetDisabled(OTHER.id(), true, 9)));
    assertInstanceOf(Outcome.Written.class, apply(by(BY_WRITER, before, put("app/a"))));
  }

  @Test
  void deniesAWholeBatchForOneKeyOutsideTheScope() {
    long before = machine.authState().revision();
    apply(
        new Command.ChangeAccess(
            new AccessChange.SetScope(WRITER.id(), Access.scope("app/x/"), 9)));
    Command batch = new Command.Batch(List.of(put("app/x/1"), put("app/y")));
    assertEquals(new Outcome.Denied(Denial.SCOPE), apply(by(BY_WRITER, before, batch)));
    assertNull(machine.keySpace().newest(Key.of("app/x/1")));
  }

  /** Checks a change of the auth state even though the sender names the current revision. */
  @Test
  void alwaysChecksChangesOfTheAuthState() {
    Command makeAdmin =
        new Command.ChangeAccess(new AccessChange.SetRole(WRITER.id(), Role.ADMIN, 9));
    assertEquals(new Outcome.Denied(Denial.ROLE), apply(now(BY_WRITER, makeAdmin)));
    assertInstanceOf(
        Outcome.AccessRefused.class, apply(now(Access.byToken(Access.ADMIN), makeAdmin)));
  }

  @Test
  void separatesTheRequestIdsOfUsers() {
    RequestId id = new RequestId("client", 1);
    Outcome first = apply(now(BY_WRITER, new Command.Idempotent(id, put("app/a"), null)));
    assertEquals(first, apply(now(BY_WRITER, new Command.Idempotent(id, put("app/a"), null))));
    Outcome others =
        apply(now(Access.byToken(OTHER), new Command.Idempotent(id, put("app/a"), null)));
    assertNotEquals(first, others);
    assertEquals(
        others, apply(now(Access.byToken(OTHER), new Command.Idempotent(id, put("app/a"), null))));
    Outcome withoutUser = apply(new Command.Idempotent(id, put("app/a"), null));
    assertNotEquals(others, withoutUser);
  }

  @Test
  void forgetsDeniedRequests() {
    RequestId id = new RequestId("client", 1);
    long before = machine.authState().revision();
    apply(new Command.ChangeAccess(new AccessChange.SetDisabled(WRITER.id(), true, 9)));
    assertEquals(
        new Outcome.Denied(Denial.USER_DISABLED),
        apply(by(BY_WRITER, before, new Command.Idempotent(id, put("app/a"), null))));
    apply(new Command.ChangeAccess(new AccessChange.SetDisabled(WRITER.id(), false, 9)));
    assertInstanceOf(
        Outcome.Written.class,
        apply(now(BY_WRITER, new Command.Idempotent(id, put("app/a"), null))));
  }

  @Test
  void theHashAndImagesIncludeTheAuthState() {
    StateDigest before = machine.view().hash();
    apply(new Command.ChangeAccess(new AccessChange.SetRole(WRITER.id(), Role.READ, 9)));
    assertNotEquals(before, machine.view().hash());
    try (StateImage image = machine.image()) {
      StateLoader loader = machine.loader();
      image.authEntries().forEach(loader::add);
      assertEquals(machine.view().hash(), loader.hash());
      StateMachine other = new StateMachine(new Retention(100, 1 << 20), ChangeListener.NONE);
      other.install(loader, machine.view());
      assertEquals(machine.authState().entries(), other.authState().entries());
      assertEquals(machine.authState().revision(), other.authState().revision());
    }
  }

  @Test
  void deniesClientsWithoutASenderOnceAuthIsEnabled() {
    assertInstanceOf(Outcome.Written.class, apply(put("a")));
    User root = Access.user(4, "root", Role.ADMIN);
    apply(new Command.ChangeAccess(new AccessChange.AddUser(root)));
    apply(new Command.ChangeAccess(new AccessChange.EnableAuth(Access.AUTH_ENABLED)));
    Outcome denied = new Outcome.Denied(Denial.NO_CREDENTIAL);
    for (Command command :
        List.of(
            put("a"),
            new Command.Idempotent(new RequestId("client", 1), put("a"), null),
            new Command.GrantLease(7, 1_000),
            new Command.Compact(1),
            new Command.ChangeAccess(new AccessChange.DisableAuth()))) {
      assertEquals(denied, apply(command));
    }
    assertInstanceOf(Outcome.Expired.class, apply(new Command.Expire(List.of())));
    assertInstanceOf(
        Outcome.AccessChanged.class,
        apply(new Command.ChangeAccess(new AccessChange.RecordKeyUse(List.of()))));
    assertInstanceOf(Outcome.Written.class, apply(now(BY_WRITER, put("app/a"))));
    apply(now(Access.byToken(root), new Command.ChangeAccess(new AccessChange.DisableAuth())));
    assertInstanceOf(Outcome.Written.class, apply(put("a")));
  }

  /** Somebody who needs no credentials may also leave a store without an admin. */
  @Test
  void theLastAdminMayGoOnlyIfNobodyNeedsCredentials() {
    Command delete = new Command.ChangeAccess(new AccessChange.DeleteUser(Access.ADMIN.id()));
    assertEquals(
        new Outcome.AccessRefused(AccessRefusal.LAST_ADMIN),
        apply(now(Access.byToken(Access.ADMIN), delete)));
    assertInstanceOf(Outcome.AccessChanged.class, apply(delete));
  }

  @Test
  void comparingNeedsTheRightToReadAndChangingTheRightToWrite() {
    Command.Txn compare =
        new Command.Txn(
            List.of(
                new Comparison(
                    Key.of("app/a"), Comparison.Relation.EQUAL, new Comparison.Operand.Version(0))),
            List.of(),
            List.of());
    long before = machine.authState().revision();
    apply(new Command.ChangeAccess(new AccessChange.SetRole(WRITER.id(), Role.READ, 9)));
    assertInstanceOf(Outcome.TxnApplied.class, apply(by(BY_WRITER, before, compare)));
    NamedRole secret =
        new NamedRole(
            "secret",
            List.of(new Permission(Permission.Type.WRITE, KeyRange.of(Key.of("secret")))));
    apply(new Command.ChangeAccess(new AccessChange.AddRole(secret)));
    apply(new Command.ChangeAccess(new AccessChange.GrantRole(WRITER.id(), "secret", 9)));
    assertInstanceOf(Outcome.Written.class, apply(by(BY_WRITER, before, put("secret"))));
    Command conditional =
        new Command.Delete(Key.of("secret"), new Precondition.VersionIs(1)); // reveals the version
    assertEquals(new Outcome.Denied(Denial.SCOPE), apply(by(BY_WRITER, before, conditional)));
  }

  @Test
  void aHigherRoleEndsADenial() {
    Command addUser =
        new Command.ChangeAccess(new AccessChange.AddUser(Access.user(77, "new", Role.READ)));
    assertEquals(new Outcome.Denied(Denial.ROLE), apply(now(BY_WRITER, addUser)));
    apply(new Command.ChangeAccess(new AccessChange.SetScope(WRITER.id(), Scope.ALL, 9)));
    apply(new Command.ChangeAccess(new AccessChange.SetRole(WRITER.id(), Role.ADMIN, 9)));
    apply(now(BY_WRITER, addUser));
    assertNotNull(machine.authState().user("new"));
  }
}
