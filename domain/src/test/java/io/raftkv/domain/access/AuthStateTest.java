package io.raftkv.domain.access;

import static io.raftkv.domain.access.Access.apiKey;
import static io.raftkv.domain.access.Access.authState;
import static io.raftkv.domain.access.Access.byKey;
import static io.raftkv.domain.access.Access.byToken;
import static io.raftkv.domain.access.Access.id;
import static io.raftkv.domain.access.Access.user;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

final class AuthStateTest {
  private final User writer = user(2, "writer", Role.WRITE);
  private final AuthState authState = authState(Access.ADMIN, writer);

  private void assertRefused(AccessRefusal why, AccessChange change) {
    long before = authState.revision();
    List<AuthEntry> entries = authState.entries();
    assertEquals(why, authState.apply(change, true));
    assertEquals(before, authState.revision());
    assertEquals(entries, authState.entries());
  }

  private void assertApplied(AccessChange change) {
    long before = authState.revision();
    assertNull(authState.apply(change, true));
    assertEquals(before + 1, authState.revision());
  }

  private void assertRejected(Denial why, Actor actor) {
    assertEquals(new Resolution.Rejected(why), authState.resolve(actor, 2_000));
  }

  private void assertAccepted(Actor actor) {
    assertInstanceOf(Resolution.Known.class, authState.resolve(actor, 2_000));
  }

  @Test
  void refusesASecondFirstAdmin() {
    assertRefused(
        AccessRefusal.USERS_EXIST,
        new AccessChange.CreateFirstAdmin(user(9, "x", Role.ADMIN), null));
  }

  @Test
  void refusesANameThatIsInUse() {
    assertRefused(AccessRefusal.NAME_TAKEN, new AccessChange.AddUser(user(5, "writer", Role.READ)));
    assertApplied(new AccessChange.DeleteUser(writer.id()));
    assertApplied(new AccessChange.AddUser(user(5, "writer", Role.READ)));
  }

  @Test
  void keepsTheLastAdmin() {
    assertRefused(AccessRefusal.LAST_ADMIN, new AccessChange.DeleteUser(Access.ADMIN.id()));
    assertRefused(
        AccessRefusal.LAST_ADMIN, new AccessChange.SetDisabled(Access.ADMIN.id(), true, 2));
    assertRefused(
        AccessRefusal.LAST_ADMIN, new AccessChange.SetRole(Access.ADMIN.id(), Role.WRITE, 2));
    assertApplied(new AccessChange.SetRole(writer.id(), Role.ADMIN, 2));
    assertApplied(new AccessChange.SetDisabled(Access.ADMIN.id(), true, 2));
    assertRefused(AccessRefusal.LAST_ADMIN, new AccessChange.DeleteUser(writer.id()));
    assertApplied(new AccessChange.SetDisabled(Access.ADMIN.id(), false, 2));
    assertApplied(new AccessChange.DeleteUser(writer.id()));
  }

  @Test
  void resetsOrCreatesAnAdmin() {
    assertApplied(new AccessChange.SetRole(writer.id(), Role.ADMIN, 2));
    assertApplied(new AccessChange.SetDisabled(Access.ADMIN.id(), true, 2));
    assertApplied(new AccessChange.ResetAdmin(user(50, "admin", Role.ADMIN)));
    User admin = authState.user("admin");
    assertNotNull(admin);
    assertEquals(Access.ADMIN.id(), admin.id());
    assertEquals("$hash50", admin.passwordHash());
    assertEquals(false, admin.disabled());
    assertRejected(Denial.TOKEN_REVOKED, byToken(Access.ADMIN));
    assertApplied(new AccessChange.DeleteUser(Access.ADMIN.id()));
    assertApplied(new AccessChange.ResetAdmin(user(50, "admin", Role.ADMIN)));
    assertNotNull(authState.user(id(50)));
  }

  @Test
  void refusesAdminsWithALimitedScope() {
    assertApplied(new AccessChange.SetScope(writer.id(), Access.scope("app/"), 2));
    assertRefused(AccessRefusal.SCOPED_ADMIN, new AccessChange.SetRole(writer.id(), Role.ADMIN, 2));
    assertRefused(
        AccessRefusal.SCOPED_ADMIN,
        new AccessChange.SetScope(Access.ADMIN.id(), Access.scope("app/"), 2));
  }

  @Test
  void rejectsAllCredentialsOfDisabledAndDeletedUsers() {
    ApiKey key = apiKey(10, writer, Role.READ);
    assertApplied(new AccessChange.AddKey(key));
    assertAccepted(byToken(writer));
    assertAccepted(byKey(key));
    assertApplied(new AccessChange.SetDisabled(writer.id(), true, 2));
    assertRejected(Denial.USER_DISABLED, byToken(writer));
    assertRejected(Denial.USER_DISABLED, byKey(key));
    assertApplied(new AccessChange.SetDisabled(writer.id(), false, 3));
    assertAccepted(byToken(writer));
    assertAccepted(byKey(key));
    assertApplied(new AccessChange.DeleteUser(writer.id()));
    assertRejected(Denial.NO_USER, byToken(writer));
    assertRejected(Denial.NO_USER, byKey(key));
    assertNull(authState.key(key.digest()));
    assertNull(authState.key(key.id()));
  }

  @Test
  void aNewPasswordEndsTokensButNotApiKeys() {
    ApiKey key = apiKey(10, writer, Role.READ);
    assertApplied(new AccessChange.AddKey(key));
    assertApplied(new AccessChange.SetPassword(writer.id(), "new", 0, 2));
    assertRejected(Denial.TOKEN_REVOKED, byToken(writer));
    assertAccepted(byKey(key));
    assertAccepted(byToken(authState.users().get(1)));
    assertRefused(
        AccessRefusal.PASSWORD_CHANGED, new AccessChange.SetPassword(writer.id(), "late", 0, 2));
    assertApplied(
        new AccessChange.SetPassword(writer.id(), "x", AccessChange.SetPassword.ANY_EPOCH, 2));
  }

  @Test
  void aRevokedTokenIsRejectedUntilItExpires() {
    assertApplied(new AccessChange.Revoke(new RevokedToken(id(900), writer.id(), 5_000)));
    assertRejected(Denial.TOKEN_REVOKED, byToken(writer));
    int entries = authState.entries().size();
    authState.forgetExpired(4_999);
    assertRejected(Denial.TOKEN_REVOKED, byToken(writer));
    authState.forgetExpired(5_000);
    assertEquals(entries - 1, authState.entries().size());
  }

  @Test
  void revokingTooManyTokensEndsAllTokensOfTheUser() {
    for (int i = 0; i < AuthState.REVOKED_PER_USER_MAX; i++) {
      assertApplied(new AccessChange.Revoke(new RevokedToken(id(10_000 + i), writer.id(), 5_000)));
    }
    assertAccepted(byToken(writer));
    assertApplied(new AccessChange.Revoke(new RevokedToken(id(999), writer.id(), 5_000)));
    assertRejected(Denial.TOKEN_REVOKED, byToken(writer));
  }

  @Test
  void rejectsExpiredAndDeletedApiKeys() {
    ApiKey brief =
        new ApiKey(
            id(10), Access.digest(10), writer.id(), "k", Role.READ, Scope.ALL, 1_000, 2_000, 0);
    assertApplied(new AccessChange.AddKey(brief));
    assertInstanceOf(Resolution.Known.class, authState.resolve(byKey(brief), 1_999));
    assertRejected(Denial.KEY_EXPIRED, byKey(brief));
    assertApplied(new AccessChange.DeleteKey(brief.id()));
    assertRejected(Denial.NO_KEY, byKey(brief));
    assertRefused(AccessRefusal.NO_SUCH_KEY, new AccessChange.DeleteKey(brief.id()));
  }

  @Test
  void rejectsTheApiKeyOfAnotherUser() {
    ApiKey key = apiKey(10, writer, Role.READ);
    assertApplied(new AccessChange.AddKey(key));
    assertRejected(Denial.NO_KEY, new Actor(Access.ADMIN.id(), new Credential.Key(key.id())));
  }

  @Test
  void limitsTheApiKeysOfAUser() {
    for (int i = 0; i < AuthState.KEYS_PER_USER_MAX; i++) {
      assertApplied(new AccessChange.AddKey(apiKey(10_000 + i, writer, Role.READ)));
    }
    assertRefused(
        AccessRefusal.TOO_MANY_KEYS, new AccessChange.AddKey(apiKey(9, writer, Role.READ)));
    assertRefused(
        AccessRefusal.KEY_TAKEN, new AccessChange.AddKey(apiKey(10_000, Access.ADMIN, Role.READ)));
  }

  @Test
  void recordsTheUseOfAnApiKeyWithoutANewRevision() {
    ApiKey key = apiKey(10, writer, Role.READ);
    assertApplied(new AccessChange.AddKey(key));
    long before = authState.revision();
    assertNull(
        authState.apply(
            new AccessChange.RecordKeyUse(
                List.of(
                    new AccessChange.Use(key.id(), 5_000), new AccessChange.Use(id(99), 5_000))),
            true));
    assertEquals(before, authState.revision());
    ApiKey used = authState.key(key.digest());
    assertNotNull(used);
    assertEquals(5_000, used.lastUsedMillis());
  }

  @Test
  void tokensFromADefaultPasswordAreForLoopbackOnly() {
    User founder =
        new User(id(1), "admin", "h", Role.ADMIN, Scope.ALL, false, true, 0, 1_000, 1_000);
    AuthState fresh = authState(founder);
    ApiKey key = apiKey(10, founder, Role.ADMIN);
    fresh.apply(new AccessChange.AddKey(key), true);
    assertEquals(true, Access.principal(fresh, byToken(founder)).loopbackOnly());
    assertEquals(false, Access.principal(fresh, byKey(key)).loopbackOnly());
    fresh.apply(new AccessChange.SetPassword(founder.id(), "chosen", 0, 2), true);
    assertEquals(false, Access.principal(fresh, byToken(fresh.users().getFirst())).loopbackOnly());
  }

  /**
   * Checks that the listener's events add up to the auth state's entries, and that these entries
   * can be loaded into an equal auth state.
   */
  @Test
  void notifiesTheListenerOfEachAddedAndRemovedEntry() {
    SplittableRandom random = new SplittableRandom(7);
    Set<AuthEntry> seen = new HashSet<>();
    AuthState watched =
        new AuthState(
            new AuthStateListener() {
              @Override
              public void added(AuthEntry entry) {
                assertEquals(true, seen.add(entry));
              }

              @Override
              public void removed(AuthEntry entry) {
                assertEquals(true, seen.remove(entry));
              }
            });
    watched.apply(new AccessChange.CreateFirstAdmin(Access.ADMIN, null), true);
    for (int i = 0; i < 5_000; i++) {
      watched.apply(randomChange(random), true);
      watched.forgetExpired(i);
      if (i % 500 == 0) {
        assertEquals(seen, new HashSet<>(watched.entries()));
        AuthState loaded = new AuthState(Access.IGNORING);
        watched.entries().forEach(loaded::load);
        assertEquals(watched.entries(), loaded.entries());
        assertEquals(watched.revision(), loaded.revision());
      }
    }
    assertEquals(seen, new HashSet<>(watched.entries()));
  }

  private static AccessChange randomChange(SplittableRandom random) {
    int number = random.nextInt(1, 8);
    User user =
        user(
            number,
            random.nextInt(4) == 0 ? "root" : "user" + random.nextInt(8),
            Role.ofLevel(random.nextInt(1, 4)));
    return switch (random.nextInt(15)) {
      case 0 -> new AccessChange.DeleteUser(id(number));
      case 1 -> new AccessChange.SetRole(id(number), user.role(), random.nextInt(9_000));
      case 2 -> new AccessChange.SetDisabled(id(number), random.nextBoolean(), 3);
      case 3 -> new AccessChange.SetPassword(id(number), "h" + random.nextInt(), -1, 4);
      case 4 -> new AccessChange.AddKey(apiKey(random.nextInt(100, 140), user, Role.READ));
      case 5 -> new AccessChange.DeleteKey(id(random.nextInt(100, 140)));
      case 6 ->
          new AccessChange.Revoke(
              new RevokedToken(id(random.nextInt(200, 900)), id(number), random.nextInt(6_000)));
      case 7 ->
          new AccessChange.RecordKeyUse(
              List.of(new AccessChange.Use(id(random.nextInt(100, 140)), random.nextInt(9_000))));
      case 8 -> new AccessChange.AddRole(new NamedRole("r" + number, List.of()));
      case 9 -> new AccessChange.DeleteRole("r" + number);
      case 10 ->
          new AccessChange.GrantPermission(
              "r" + number,
              new Permission(
                  Permission.Type.of(random.nextInt(1, 4)), KeyRange.of(Key.of("k" + number))));
      case 11 -> new AccessChange.GrantRole(id(number), "r" + random.nextInt(1, 8), 1);
      case 12 -> new AccessChange.RevokeRole(id(number), "r" + random.nextInt(1, 8), 1);
      case 13 ->
          random.nextBoolean()
              ? new AccessChange.EnableAuth(Access.AUTH_ENABLED)
              : new AccessChange.DisableAuth();
      default -> new AccessChange.AddUser(user);
    };
  }

  @Test
  void refusesToLoadContradictoryEntries() {
    AuthState empty = new AuthState(Access.IGNORING);
    assertThrows(IllegalArgumentException.class, () -> empty.load(apiKey(10, writer, Role.READ)));
    empty.load(writer);
    assertThrows(IllegalArgumentException.class, () -> empty.load(writer));
    assertThrows(IllegalArgumentException.class, () -> empty.load(user(9, "writer", Role.READ)));
    empty.load(new AuthRevision(4));
    assertThrows(IllegalArgumentException.class, () -> empty.load(new AuthRevision(5)));
  }

  @Test
  void aDeletionMakesRoomForAnotherUser() {
    for (int i = 3; i <= AuthState.USERS_MAX; i++) {
      assertApplied(new AccessChange.AddUser(user(i, "u" + i, Role.READ)));
    }
    AccessChange more = new AccessChange.AddUser(user(AuthState.USERS_MAX + 1, "more", Role.READ));
    assertEquals(AccessRefusal.TOO_MANY_USERS, authState.apply(more, true));
    assertApplied(new AccessChange.DeleteUser(writer.id()));
    assertApplied(more);
  }
}
