package io.raftkv.domain.access;

import io.raftkv.domain.key.KeyRange;
import java.util.List;
import java.util.UUID;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Applies changes of named roles, and enables or disables authentication. Apply thread only. */
final class RoleApplier {
  /** The user without whom nobody could manage a store with authentication enabled. */
  private static final String ROOT_USER = "root";

  private static final int ROLES_MAX = 10_000;

  private final AuthEntries content;
  private final UserApplier users;

  RoleApplier(AuthEntries content, UserApplier users) {
    this.content = content;
    this.users = users;
  }

  /**
   * Applies the change.
   *
   * @param keepsAdmin whether an admin must remain
   * @return the reason why nothing was changed, or null
   */
  @Nullable AccessRefusal apply(AccessChange.RoleChange change, boolean keepsAdmin) {
    return switch (change) {
      case AccessChange.AddRole(NamedRole role) -> add(role);
      case AccessChange.DeleteRole(String name) -> delete(name, keepsAdmin);
      case AccessChange.GrantPermission(String role, Permission permission) ->
          replace(role, before -> before.with(permission));
      case AccessChange.RevokePermission(String role, KeyRange range) -> revoke(role, range);
      case AccessChange.GrantRole grant -> grant(grant);
      case AccessChange.RevokeRole revoke -> revoke(revoke, keepsAdmin);
      case AccessChange.UpdateUser update -> update(update);
      case AccessChange.EnableAuth(AuthEnabled authEnabled) -> enableAuth(authEnabled);
      case AccessChange.DisableAuth _ -> {
        content.authEnabled(null);
        yield null;
      }
    };
  }

  private @Nullable AccessRefusal add(NamedRole role) {
    if (content.role(role.name()) != null) {
      return AccessRefusal.ROLE_TAKEN;
    }
    if (content.roles().size() >= ROLES_MAX) {
      return AccessRefusal.TOO_MANY_ROLES;
    }
    if (role.isTooLarge()) {
      return AccessRefusal.TOO_MANY_PERMISSIONS;
    }
    content.put(role);
    return null;
  }

  private @Nullable AccessRefusal delete(String name, boolean keepsAdmin) {
    NamedRole role = content.role(name);
    if (role == null) {
      return AccessRefusal.NO_SUCH_ROLE;
    }
    if (name.equals(NamedRole.ROOT)) {
      if (content.authEnabled() != null) {
        return AccessRefusal.ROOT_IS_NEEDED;
      }
      if (keepsAdmin && content.users.all().stream().noneMatch(RoleApplier::isAdminByItself)) {
        return AccessRefusal.LAST_ADMIN;
      }
    }
    for (User user : List.copyOf(content.users.all())) {
      if (user.roles().contains(name)) {
        content.replace(user, without(user, name, user.updatedMillis()));
      }
    }
    content.remove(role);
    return null;
  }

  private static boolean isAdminByItself(User user) {
    return user.role() == Role.ADMIN && !user.disabled();
  }

  private static User without(User user, String role, long atMillis) {
    return user.withRoles(
        user.roles().stream().filter(name -> !name.equals(role)).toList(), atMillis);
  }

  private @Nullable AccessRefusal replace(String name, UnaryOperator<NamedRole> change) {
    NamedRole before = content.role(name);
    if (before == null) {
      return AccessRefusal.NO_SUCH_ROLE;
    }
    NamedRole after = change.apply(before);
    if (after.isTooLarge()) {
      return AccessRefusal.TOO_MANY_PERMISSIONS;
    }
    content.put(after);
    return null;
  }

  private @Nullable AccessRefusal revoke(String name, KeyRange range) {
    NamedRole role = content.role(name);
    return role != null && role.permissions().stream().noneMatch(one -> one.range().equals(range))
        ? AccessRefusal.NO_SUCH_PERMISSION
        : replace(name, before -> before.without(range));
  }

  private @Nullable AccessRefusal grant(AccessChange.GrantRole grant) {
    User user = content.users.get(grant.userId());
    if (user == null) {
      return AccessRefusal.NO_SUCH_USER;
    }
    if (!exists(grant.role())) {
      return AccessRefusal.NO_SUCH_ROLE;
    }
    if (user.roles().contains(grant.role())) {
      return null;
    }
    if (user.roles().size() >= User.ROLES_MAX) {
      return AccessRefusal.TOO_MANY_ROLES_OF_USER;
    }
    List<String> roles = Stream.concat(user.roles().stream(), Stream.of(grant.role())).toList();
    content.replace(user, user.withRoles(roles, grant.atMillis()));
    return null;
  }

  private @Nullable AccessRefusal revoke(AccessChange.RevokeRole revoke, boolean keepsAdmin) {
    User user = content.users.get(revoke.userId());
    if (user == null) {
      return AccessRefusal.NO_SUCH_USER;
    }
    if (!user.roles().contains(revoke.role())) {
      return AccessRefusal.ROLE_NOT_GIVEN;
    }
    return revoke.role().equals(NamedRole.ROOT) && isNeeded(user)
        ? AccessRefusal.ROOT_IS_NEEDED
        : users.replace(user, without(user, revoke.role(), revoke.atMillis()), keepsAdmin);
  }

  private @Nullable AccessRefusal update(AccessChange.UpdateUser update) {
    User user = content.users.get(update.userId());
    if (user == null) {
      return AccessRefusal.NO_SUCH_USER;
    }
    if (!user.privileges().equals(update.expected())) {
      return AccessRefusal.USER_CHANGED;
    }
    Privileges next = update.privileges();
    if (next.role() == Role.ADMIN && !next.scope().isAll()) {
      return AccessRefusal.SCOPED_ADMIN;
    }
    if (next.roles().size() > User.ROLES_MAX) {
      return AccessRefusal.TOO_MANY_ROLES_OF_USER;
    }
    if (!next.roles().stream().allMatch(this::exists)) {
      return AccessRefusal.NO_SUCH_ROLE;
    }
    boolean losesRoot =
        user.roles().contains(NamedRole.ROOT) && !next.roles().contains(NamedRole.ROOT);
    return losesRoot && isNeeded(user)
        ? AccessRefusal.ROOT_IS_NEEDED
        : users.replace(user, user.withPrivileges(next, update.atMillis()), true);
  }

  /** Returns whether users can have the role. They can have root before it is added. */
  private boolean exists(String role) {
    return role.equals(NamedRole.ROOT) || content.role(role) != null;
  }

  private @Nullable AccessRefusal enableAuth(AuthEnabled authEnabled) {
    if (AuthEnabled.WITHOUT_SECRET.equals(content.authEnabled())) {
      content.authEnabled(authEnabled);
      return null;
    }
    User root = content.users.get(ROOT_USER);
    if (root == null || root.disabled()) {
      return AccessRefusal.NO_ROOT_USER;
    }
    if (!root.isAdmin()) {
      return AccessRefusal.ROOT_IS_NO_ADMIN;
    }
    if (content.authEnabled() == null) {
      content.authEnabled(authEnabled);
    }
    return null;
  }

  /** Returns whether the user must stay, because authentication is enabled. */
  boolean isNeeded(User user) {
    return content.authEnabled() != null && user.name().equals(ROOT_USER);
  }

  /** Returns whether the user with this id must stay. */
  boolean isNeeded(UUID id) {
    User user = content.users.get(id);
    return user != null && isNeeded(user);
  }
}
