package io.raftkv.domain.access;

import static io.raftkv.domain.access.Access.ADMIN;
import static io.raftkv.domain.access.Access.AUTH_ENABLED;
import static io.raftkv.domain.access.Access.authState;
import static io.raftkv.domain.access.Access.byToken;
import static io.raftkv.domain.access.Access.id;
import static io.raftkv.domain.access.Access.principal;
import static io.raftkv.domain.access.Access.user;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Named roles of an {@link AuthState}, and the switch that enables authentication. */
final class NamedRolesTest {
  private static final KeyRange APP = KeyRange.prefix(new byte[] {'a', '/'});
  private static final Permission WRITE_APP = new Permission(Permission.Type.WRITE, APP);

  private final User ann = user(2, "ann", Role.READ, "none/");
  private final User root = user(3, "root", Role.READ);
  private final AuthState authState = authState(ADMIN, ann, root);

  private void apply(AccessChange change) {
    assertNull(authState.apply(change, true), change::toString);
  }

  private void refuse(AccessRefusal why, AccessChange change) {
    long before = authState.revision();
    assertEquals(why, authState.apply(change, true));
    assertEquals(before, authState.revision());
  }

  private boolean mayWrite(User user, String key) {
    return AccessPolicy.decide(
            principal(authState, byToken(user)).rights(), Action.WRITE_KEYS, Key.of(key))
        instanceof Decision.Allowed;
  }

  private List<String> roles(User user) {
    User now = authState.user(user.id());
    assertNotNull(now);
    return now.roles();
  }

  @Test
  void aPermissionCountsFromTheMomentThatAUserHasIt() {
    apply(new AccessChange.AddRole(new NamedRole("app", List.of())));
    apply(new AccessChange.GrantRole(ann.id(), "app", 9_000));
    assertEquals(false, mayWrite(ann, "a/1"));
    apply(new AccessChange.GrantPermission("app", WRITE_APP));
    assertEquals(true, mayWrite(ann, "a/1"));
    assertEquals(false, mayWrite(ann, "b/1"));
    apply(new AccessChange.GrantPermission("app", new Permission(Permission.Type.READ, APP)));
    assertEquals(false, mayWrite(ann, "a/1"));
    apply(new AccessChange.GrantPermission("app", WRITE_APP));
    apply(new AccessChange.RevokePermission("app", APP));
    assertEquals(false, mayWrite(ann, "a/1"));
    refuse(AccessRefusal.NO_SUCH_PERMISSION, new AccessChange.RevokePermission("app", APP));
  }

  @Test
  void aDeletedRoleLeavesItsUsers() {
    apply(new AccessChange.AddRole(new NamedRole("app", List.of(WRITE_APP))));
    apply(new AccessChange.AddRole(new NamedRole("log", List.of())));
    apply(new AccessChange.GrantRole(ann.id(), "log", 1));
    apply(new AccessChange.GrantRole(ann.id(), "app", 1));
    assertEquals(List.of("app", "log"), roles(ann));
    apply(new AccessChange.DeleteRole("app"));
    assertEquals(List.of("log"), roles(ann));
    assertEquals(false, mayWrite(ann, "a/1"));
    apply(new AccessChange.RevokeRole(ann.id(), "log", 1));
    assertEquals(List.of(), roles(ann));
  }

  @Test
  void unknownAndRepeatedNamesAreRefused() {
    apply(new AccessChange.AddRole(new NamedRole("app", List.of())));
    refuse(AccessRefusal.ROLE_TAKEN, new AccessChange.AddRole(new NamedRole("app", List.of())));
    refuse(AccessRefusal.NO_SUCH_ROLE, new AccessChange.DeleteRole("b"));
    refuse(AccessRefusal.NO_SUCH_ROLE, new AccessChange.GrantPermission("b", WRITE_APP));
    refuse(AccessRefusal.NO_SUCH_ROLE, new AccessChange.RevokePermission("b", APP));
    refuse(AccessRefusal.NO_SUCH_ROLE, new AccessChange.GrantRole(ann.id(), "b", 1));
    refuse(AccessRefusal.NO_SUCH_USER, new AccessChange.GrantRole(id(99), "app", 1));
    refuse(AccessRefusal.ROLE_NOT_GIVEN, new AccessChange.RevokeRole(ann.id(), "app", 1));
    assertThrows(IllegalArgumentException.class, () -> new NamedRole("a b", List.of()));
  }

  @Test
  void rolesAreLimited() {
    List<Permission> many = new ArrayList<>();
    IntStream.rangeClosed(0, NamedRole.PERMISSIONS_MAX)
        .forEach(i -> many.add(new Permission(Permission.Type.READ, KeyRange.of(Key.of("k" + i)))));
    refuse(
        AccessRefusal.TOO_MANY_PERMISSIONS, new AccessChange.AddRole(new NamedRole("app", many)));
    apply(
        new AccessChange.AddRole(new NamedRole("app", many.subList(0, NamedRole.PERMISSIONS_MAX))));
    refuse(AccessRefusal.TOO_MANY_PERMISSIONS, new AccessChange.GrantPermission("app", WRITE_APP));
    for (int i = 0; i <= User.ROLES_MAX; i++) {
      apply(new AccessChange.AddRole(new NamedRole("r" + i, List.of())));
      AccessChange grant = new AccessChange.GrantRole(ann.id(), "r" + i, 1);
      if (i < User.ROLES_MAX) {
        apply(grant);
      } else {
        refuse(AccessRefusal.TOO_MANY_ROLES_OF_USER, grant);
      }
    }
    apply(new AccessChange.GrantPermission("r0", WRITE_APP));
  }

  @Test
  void theRoleRootMakesAnAdminWhoMustRemain() {
    apply(new AccessChange.GrantRole(ann.id(), NamedRole.ROOT, 1)); // needs no entry, as in etcd
    assertEquals(Rights.ADMIN, principal(authState, byToken(ann)).rights());
    apply(new AccessChange.DeleteUser(ADMIN.id()));
    refuse(AccessRefusal.LAST_ADMIN, new AccessChange.RevokeRole(ann.id(), NamedRole.ROOT, 1));
    apply(new AccessChange.AddRole(new NamedRole(NamedRole.ROOT, List.of())));
    refuse(AccessRefusal.LAST_ADMIN, new AccessChange.DeleteRole(NamedRole.ROOT));
    refuse(AccessRefusal.LAST_ADMIN, new AccessChange.DeleteUser(ann.id()));
    assertNull(authState.apply(new AccessChange.DeleteUser(ann.id()), false));
    assertEquals(false, authState.hasAdmin());
  }

  @Test
  void authCanBeEnabledOnlyWithRoot() {
    AccessChange authEnabled = new AccessChange.EnableAuth(AUTH_ENABLED);
    refuse(AccessRefusal.ROOT_IS_NO_ADMIN, authEnabled);
    apply(new AccessChange.SetDisabled(root.id(), true, 1));
    refuse(AccessRefusal.NO_ROOT_USER, authEnabled);
    apply(new AccessChange.SetDisabled(root.id(), false, 1));
    apply(new AccessChange.AddRole(new NamedRole(NamedRole.ROOT, List.of())));
    apply(new AccessChange.GrantRole(root.id(), NamedRole.ROOT, 1));
    apply(authEnabled);
    assertEquals(true, authState.isAuthEnabled());
    apply(new AccessChange.EnableAuth(new AuthEnabled("y".repeat(43))));
    assertEquals(
        AUTH_ENABLED, authState.authEnabled(), "the tokens of the first demand stay valid");
    refuse(AccessRefusal.ROOT_IS_NEEDED, new AccessChange.DeleteUser(root.id()));
    refuse(AccessRefusal.ROOT_IS_NEEDED, new AccessChange.DeleteRole(NamedRole.ROOT));
    refuse(AccessRefusal.ROOT_IS_NEEDED, new AccessChange.RevokeRole(root.id(), NamedRole.ROOT, 1));
    apply(new AccessChange.DisableAuth());
    apply(new AccessChange.DeleteUser(root.id()));
  }

  /** Users can exist before anybody needs credentials, so the first admin can come later. */
  @Test
  void theFirstAdminReplacesANamesakeWithoutItsRights() {
    AuthState open = new AuthState(Access.IGNORING);
    User namesake = user(5, "admin", Role.READ);
    assertNull(open.apply(new AccessChange.AddUser(namesake), true));
    assertNull(open.apply(new AccessChange.CreateFirstAdmin(ADMIN, null), true));
    assertEquals(List.of(ADMIN), open.users());
    assertEquals(
        AccessRefusal.USERS_EXIST,
        open.apply(new AccessChange.CreateFirstAdmin(ADMIN, null), true));
  }

  @Test
  void aConvertedStateKeepsTheFirstSecretThatItGets() {
    authState.load(AuthEnabled.WITHOUT_SECRET);
    assertTrue(authState.isAuthEnabled() && authState.lacksTokenSecret());
    apply(new AccessChange.EnableAuth(AUTH_ENABLED));
    var _ = authState.apply(new AccessChange.EnableAuth(new AuthEnabled("y".repeat(43))), true);
    assertEquals(AUTH_ENABLED, authState.authEnabled());
  }
}
