package io.raftkv.domain.access;

import static io.raftkv.domain.access.Access.apiKey;
import static io.raftkv.domain.access.Access.authState;
import static io.raftkv.domain.access.Access.byKey;
import static io.raftkv.domain.access.Access.byToken;
import static io.raftkv.domain.access.Access.id;
import static io.raftkv.domain.access.Access.principal;
import static io.raftkv.domain.access.Access.user;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.CommandPolicy;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

final class AccessPolicyTest {
  private final User writer = user(2, "writer", Role.WRITE, "app/");
  private final User other = user(3, "other", Role.READ);
  private final AuthState authState = authState(Access.ADMIN, writer, other);
  private final Principal admin = principal(authState, byToken(Access.ADMIN));
  private final Principal scoped = principal(authState, byToken(writer));

  private static void assertDenied(Denial why, Decision decision) {
    assertEquals(new Decision.Denied(why), decision);
  }

  @ParameterizedTest
  @CsvSource({
    "READ_KEYS, READ",
    "WRITE_KEYS, WRITE",
    "READ_STATUS, READ",
    "READ_SHARDS, READ",
    "READ_METRICS, READ",
    "OWN_ACCOUNT, READ",
    "READ_LOAD, ADMIN",
    "MANAGE_ACCESS, ADMIN",
    "MANAGE_CLUSTER, ADMIN",
    "COPY_STATE, ADMIN",
    "READ_CHANGES, ADMIN",
    "DEBUG, ADMIN",
    "COMPACT, ADMIN"
  })
  void eachActionHasItsLeastRole(Action action, Role least) {
    for (Role role : Role.values()) {
      Principal caller =
          new Principal(byToken(other), "x", Scope.ALL, Rights.of(role, Scope.ALL), false, null);
      assertEquals(
          role.level() >= least.level() ? Decision.ALLOWED : new Decision.Denied(Denial.ROLE),
          AccessPolicy.decide(caller.rights(), action));
    }
  }

  /** Fails for a new action that has no row in the table above. */
  @Test
  void theTableListsAllActions() {
    assertEquals(13, Action.values().length);
  }

  @Test
  void deniesKeysOutsideTheScope() {
    assertDenied(
        Denial.SCOPE, AccessPolicy.decide(scoped.rights(), Action.READ_KEYS, Key.of("apq")));
    assertDenied(
        Denial.SCOPE, AccessPolicy.decide(scoped.rights(), Action.WRITE_KEYS, Key.of("app")));
    assertEquals(
        Decision.ALLOWED, AccessPolicy.decide(scoped.rights(), Action.WRITE_KEYS, Key.of("app/")));
    assertEquals(
        List.of(KeyRange.prefix("app/".getBytes(US_ASCII))),
        scoped.rights().readable().intersect(KeyRange.ALL));
  }

  @Test
  void anApiKeyAllowsWhatBothItAndItsOwnerMayDo() {
    ApiKey key = apiKey(10, writer, Role.READ, "app/x", "zoo/");
    authState.apply(new AccessChange.AddKey(key), true);
    Principal byKey = principal(authState, byKey(key));
    assertEquals(Role.READ, byKey.role());
    assertEquals(Access.scope("app/x"), byKey.scope());
    ApiKey above = apiKey(11, other, Role.ADMIN);
    authState.apply(new AccessChange.AddKey(above), true);
    assertEquals(Role.READ, principal(authState, byKey(above)).role());
  }

  @Test
  void deniesApiKeysWithMoreRightsOrForAnotherUser() {
    assertDenied(Denial.ABOVE_OWN, decide(scoped, apiKey(10, writer, Role.ADMIN)));
    assertDenied(Denial.ABOVE_OWN, decide(scoped, apiKey(10, writer, Role.WRITE)));
    assertDenied(Denial.ABOVE_OWN, decide(scoped, apiKey(10, writer, Role.READ, "app/", "b")));
    assertDenied(Denial.OWNER, decide(scoped, apiKey(10, other, Role.READ, "app/")));
    assertDenied(Denial.OWNER, decide(admin, apiKey(10, other, Role.READ)));
    assertEquals(Decision.ALLOWED, decide(scoped, apiKey(10, writer, Role.WRITE, "app/y")));
  }

  @Test
  void anApiKeyCannotCreateOneThatExpiresLater() {
    authState.apply(new AccessChange.AddKey(expiringAt(10, 9_000)), true);
    Principal byBrief = principal(authState, byKey(expiringAt(10, 9_000)));
    assertDenied(Denial.ABOVE_OWN, decide(byBrief, expiringAt(11, ApiKey.NEVER)));
    assertDenied(Denial.ABOVE_OWN, decide(byBrief, expiringAt(11, 9_001)));
    assertEquals(Decision.ALLOWED, decide(byBrief, expiringAt(11, 9_000)));
    assertEquals(Decision.ALLOWED, decide(scoped, expiringAt(11, ApiKey.NEVER)));
  }

  private ApiKey expiringAt(long number, long expiresMillis) {
    return new ApiKey(
        id(number),
        Access.digest(number),
        writer.id(),
        "key",
        Role.READ,
        Access.scope("app/"),
        1_000,
        expiresMillis,
        0);
  }

  private Decision decide(Principal caller, ApiKey wanted) {
    return AccessPolicy.decide(caller, new AccessChange.AddKey(wanted), authState);
  }

  @Test
  void anApiKeyCannotDeleteOneWithMoreRights() {
    ApiKey strong = apiKey(10, writer, Role.WRITE, "app/");
    ApiKey weak = apiKey(11, writer, Role.READ, "app/");
    authState.apply(new AccessChange.AddKey(strong), true);
    authState.apply(new AccessChange.AddKey(weak), true);
    Principal byWeak = principal(authState, byKey(weak));
    AccessChange delete = new AccessChange.DeleteKey(strong.id());
    assertDenied(Denial.ABOVE_OWN, AccessPolicy.decide(byWeak, delete, authState));
    assertEquals(Decision.ALLOWED, AccessPolicy.decide(scoped, delete, authState));
    assertEquals(Decision.ALLOWED, AccessPolicy.decide(admin, delete, authState));
    assertDenied(
        Denial.OWNER, AccessPolicy.decide(principal(authState, byToken(other)), delete, authState));
  }

  @ParameterizedTest
  @EnumSource(Role.class)
  void onlyAdminsChangeOtherUsers(Role role) {
    Principal caller =
        new Principal(byToken(other), "x", Scope.ALL, Rights.of(role, Scope.ALL), false, null);
    for (AccessChange change :
        List.of(
            new AccessChange.AddUser(user(20, "new", Role.READ)),
            new AccessChange.DeleteUser(writer.id()),
            new AccessChange.SetRole(other.id(), Role.ADMIN, 1),
            new AccessChange.SetScope(other.id(), Scope.ALL, 1),
            new AccessChange.SetDisabled(writer.id(), true, 1),
            new AccessChange.SetPassword(other.id(), "h", AccessChange.SetPassword.ANY_EPOCH, 1),
            new AccessChange.AddRole(new NamedRole("app", List.of())),
            new AccessChange.DeleteRole("app"),
            new AccessChange.GrantPermission(
                "app", new Permission(Permission.Type.READ, KeyRange.ALL)),
            new AccessChange.RevokePermission("app", KeyRange.ALL),
            new AccessChange.GrantRole(other.id(), NamedRole.ROOT, 1),
            new AccessChange.RevokeRole(writer.id(), "app", 1),
            new AccessChange.EnableAuth(Access.AUTH_ENABLED),
            new AccessChange.DisableAuth())) {
      Decision decision = AccessPolicy.decide(caller, change, authState);
      if (role == Role.ADMIN) {
        assertEquals(Decision.ALLOWED, decision, change.toString());
      } else {
        assertDenied(Denial.ROLE, decision);
      }
    }
  }

  @Test
  void onlyTheOwnerChangesItsPasswordAndRevokesItsTokens() {
    AccessChange own = new AccessChange.SetPassword(writer.id(), "h", 0, 1);
    assertEquals(Decision.ALLOWED, AccessPolicy.decide(scoped, own, authState));
    assertDenied(Denial.OWNER, AccessPolicy.decide(admin, own, authState));
    AccessChange revoke = new AccessChange.Revoke(new RevokedToken(id(5), writer.id(), 9));
    assertEquals(Decision.ALLOWED, AccessPolicy.decide(scoped, revoke, authState));
    assertDenied(Denial.OWNER, AccessPolicy.decide(admin, revoke, authState));
  }

  @Test
  void deniesTheChangesThatOnlyNodesMake() {
    assertInstanceOf(
        Decision.Denied.class,
        AccessPolicy.decide(
            admin, new AccessChange.CreateFirstAdmin(Access.ADMIN, null), authState));
    assertInstanceOf(
        Decision.Denied.class,
        AccessPolicy.decide(admin, new AccessChange.RecordKeyUse(List.of()), authState));
  }

  @Test
  void onlyItsOwnerAndAdminsSeeAnApiKey() {
    ApiKey key = apiKey(10, writer, Role.READ, "app/");
    assertEquals(Decision.ALLOWED, AccessPolicy.decideShow(writer.id(), scoped.rights(), key));
    assertEquals(Decision.ALLOWED, AccessPolicy.decideShow(admin.userId(), admin.rights(), key));
    assertDenied(Denial.OWNER, AccessPolicy.decideShow(other.id(), scoped.rights(), key));
  }

  @Test
  void deniesTheCommandsThatOnlyNodesSend() {
    Command reset = new Command.ChangeAccess(new AccessChange.ResetAdmin(Access.ADMIN));
    for (Command command : List.of(reset, new Command.SetStoreId(7))) {
      assertDenied(Denial.ROLE, CommandPolicy.decide(admin, command, authState, _ -> List.of()));
    }
  }
}
