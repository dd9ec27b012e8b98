package io.raftkv.domain.access;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.key.KeyRanges;
import io.raftkv.domain.key.ShortKeys;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/**
 * Compares the rights that an auth state computes for its users and API keys with a model that
 * checks each role and permission for each key.
 */
final class RightsTest {
  private final SplittableRandom random = new SplittableRandom(20_267);

  private List<Permission> permissions() {
    List<Permission> permissions = new ArrayList<>();
    for (int i = random.nextInt(4); i > 0; i--) {
      KeyRange range = ShortKeys.range(random);
      if (permissions.stream().noneMatch(one -> one.range().equals(range))) {
        permissions.add(new Permission(Permission.Type.of(random.nextInt(1, 4)), range));
      }
    }
    return permissions;
  }

  private Scope scope() {
    return switch (random.nextInt(4)) {
      case 0 -> Scope.ALL;
      case 1 -> Scope.NONE;
      default -> Scope.of(List.of(ShortKeys.any(random), ShortKeys.any(random)));
    };
  }

  private static boolean model(Role role, Scope scope, Action action, Key key) {
    return role.includes(action.least()) && scope.contains(key);
  }

  private static boolean model(User user, List<NamedRole> roles, Action action, Key key) {
    return user.isAdmin()
        || model(user.role(), user.scope(), action, key)
        || roles.stream()
            .flatMap(role -> role.permissions().stream())
            .anyMatch(
                permission ->
                    permission.type()
                            != (action == Action.READ_KEYS
                                ? Permission.Type.WRITE
                                : Permission.Type.READ)
                        && permission.range().contains(key));
  }

  @Test
  void aCallerHasTheUnionOfItsRolesAndAnApiKeyAtMostThat() {
    User user = Access.user(2, "ann", Role.READ);
    int allowed = 0;
    for (int i = 0; i < 1_000; i++) {
      AuthState authState = Access.authState(Access.ADMIN, user);
      Scope scope = scope();
      Role role = scope.isAll() ? Role.ofLevel(random.nextInt(1, 4)) : Role.WRITE;
      authState.apply(new AccessChange.SetScope(user.id(), scope, 1), true);
      authState.apply(new AccessChange.SetRole(user.id(), role, 1), true);
      List<NamedRole> roles =
          List.of(new NamedRole("one", permissions()), new NamedRole("two", permissions()));
      for (NamedRole named : roles) {
        authState.apply(new AccessChange.AddRole(named), true);
        authState.apply(new AccessChange.GrantRole(user.id(), named.name(), 1), true);
      }
      if (random.nextInt(20) == 0) {
        authState.apply(new AccessChange.GrantRole(user.id(), NamedRole.ROOT, 1), true);
      }
      ApiKey key = key(user, scope());
      authState.apply(new AccessChange.AddKey(key), true);
      Principal caller = Access.principal(authState, Access.byToken(user));
      Principal byKey = Access.principal(authState, Access.byKey(key));
      User now = authState.users().getLast();
      for (Action action : List.of(Action.READ_KEYS, Action.WRITE_KEYS)) {
        for (Key one : ShortKeys.all()) {
          boolean expected = model(now, roles, action, one);
          allowed += expected ? 1 : 0;
          assertEquals(expected, isAllowed(caller, action, one));
          assertEquals(
              expected && model(key.role(), key.scope(), action, one),
              isAllowed(byKey, action, one));
        }
      }
      assertTrue(byKey.rights().isWithin(caller.rights()));
      assertEquals(now.isAdmin(), caller.role() == Role.ADMIN);
    }
    assertTrue(allowed > 10_000, "only " + allowed);
  }

  private ApiKey key(User user, Scope scope) {
    Role role = scope.isAll() ? Role.ofLevel(random.nextInt(1, 4)) : Role.WRITE;
    return new ApiKey(
        Access.id(50), Access.digest(50), user.id(), "key", role, scope, 1_000, ApiKey.NEVER, 0);
  }

  private static boolean isAllowed(Principal caller, Action action, Key key) {
    return AccessPolicy.decide(caller.rights(), action, key) instanceof Decision.Allowed;
  }

  @Test
  void permissionsTellReadingFromWriting() {
    KeyRange read = KeyRange.of(Key.of("a"));
    KeyRange both = KeyRange.of(Key.of("b"));
    KeyRange written = KeyRange.of(Key.of("c"));
    KeyRanges readable = new KeyRanges(List.of(read, both));
    KeyRanges writable = new KeyRanges(List.of(both, written));

    assertEquals(
        List.of(Permission.Type.READ, Permission.Type.READ_WRITE, Permission.Type.WRITE),
        new Rights(Role.WRITE, readable, writable)
            .permissions().stream().map(Permission::type).toList());
  }

  @Test
  void aStoredPermissionKeepsItsType() {
    var types = List.of(Permission.Type.READ, Permission.Type.WRITE, Permission.Type.READ_WRITE);
    for (int number = 1; number <= 3; number++) {
      assertEquals(types.get(number - 1), Permission.Type.of(number));
      assertEquals(number, types.get(number - 1).number());
    }
  }
}
