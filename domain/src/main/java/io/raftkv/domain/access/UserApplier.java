package io.raftkv.domain.access;

import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** Applies changes of users, API keys and revoked tokens. Apply thread only. */
final class UserApplier {
  private final AuthEntries content;

  UserApplier(AuthEntries content) {
    this.content = content;
  }

  /** Creates the first admin. A user who has the name but is no admin loses it. */
  @Nullable AccessRefusal createFirstAdmin(AccessChange.CreateFirstAdmin create) {
    if (content.users.hasAdmin()) {
      return AccessRefusal.USERS_EXIST;
    }
    User namesake = content.users.get(create.admin().name());
    if (namesake != null) {
      content.remove(namesake);
    }
    content.put(create.admin());
    if (create.key() != null) {
      content.put(create.key());
    }
    return null;
  }

  @Nullable AccessRefusal resetAdmin(User admin) {
    User user = content.users.get(admin.name());
    if (user == null) {
      return add(admin);
    }
    content.replace(user, user.reset(admin.passwordHash(), admin.updatedMillis()));
    return null;
  }

  @Nullable AccessRefusal add(User user) {
    if (content.users.has(user)) {
      return AccessRefusal.NAME_TAKEN;
    }
    if (content.users.all().size() >= AuthState.USERS_MAX) {
      return AccessRefusal.TOO_MANY_USERS;
    }
    content.put(user);
    return null;
  }

  /**
   * Deletes a user.
   *
   * @param keepsAdmin whether an admin must remain
   */
  @Nullable AccessRefusal delete(UUID id, boolean keepsAdmin) {
    User user = content.users.get(id);
    if (user == null) {
      return AccessRefusal.NO_SUCH_USER;
    }
    if (keepsAdmin && content.users.isLastAdmin(user)) {
      return AccessRefusal.LAST_ADMIN;
    }
    content.remove(user);
    return null;
  }

  /** Replaces a user, unless no admin would remain although one must. */
  @Nullable AccessRefusal replace(User before, User after, boolean keepsAdmin) {
    if (keepsAdmin && content.users.isLastAdmin(before) && (!after.isAdmin() || after.disabled())) {
      return AccessRefusal.LAST_ADMIN;
    }
    content.replace(before, after);
    return null;
  }

  @Nullable AccessRefusal setRole(AccessChange.SetRole set) {
    User user = content.users.get(set.userId());
    if (user == null) {
      return AccessRefusal.NO_SUCH_USER;
    }
    return set.role() == Role.ADMIN && !user.scope().isAll()
        ? AccessRefusal.SCOPED_ADMIN
        : replace(user, user.withRole(set.role(), set.atMillis()), true);
  }

  @Nullable AccessRefusal setScope(AccessChange.SetScope set) {
    User user = content.users.get(set.userId());
    if (user == null) {
      return AccessRefusal.NO_SUCH_USER;
    }
    return user.role() == Role.ADMIN && !set.scope().isAll()
        ? AccessRefusal.SCOPED_ADMIN
        : replace(user, user.withScope(set.scope(), set.atMillis()), true);
  }

  @Nullable AccessRefusal setDisabled(AccessChange.SetDisabled set) {
    User user = content.users.get(set.userId());
    return user == null
        ? AccessRefusal.NO_SUCH_USER
        : replace(user, user.withDisabled(set.disabled(), set.atMillis()), true);
  }

  @Nullable AccessRefusal setPassword(AccessChange.SetPassword set) {
    User user = content.users.get(set.userId());
    if (user == null) {
      return AccessRefusal.NO_SUCH_USER;
    }
    if (set.epoch() != AccessChange.SetPassword.ANY_EPOCH && set.epoch() != user.epoch()) {
      return AccessRefusal.PASSWORD_CHANGED;
    }
    content.replace(user, user.withPassword(set.passwordHash(), set.atMillis()));
    return null;
  }

  @Nullable AccessRefusal addKey(ApiKey key) {
    if (content.users.get(key.userId()) == null) {
      return AccessRefusal.NO_SUCH_USER;
    }
    if (content.keys.has(key)) {
      return AccessRefusal.KEY_TAKEN;
    }
    if (content.keys.count(key.userId()) >= AuthState.KEYS_PER_USER_MAX) {
      return AccessRefusal.TOO_MANY_KEYS;
    }
    content.put(key);
    return null;
  }

  @Nullable AccessRefusal deleteKey(UUID id) {
    ApiKey key = content.keys.get(id);
    if (key == null) {
      return AccessRefusal.NO_SUCH_KEY;
    }
    content.remove(key);
    return null;
  }

  @Nullable AccessRefusal revoke(RevokedToken token) {
    User user = content.users.get(token.userId());
    if (user == null) {
      return AccessRefusal.NO_SUCH_USER;
    }
    if (content.revoked.contains(token.id())) {
      return null;
    }
    if (content.revoked.count(user.id()) >= AuthState.REVOKED_PER_USER_MAX) {
      content.replace(user, user.inNextEpoch(0));
    } else {
      content.put(token);
    }
    return null;
  }

  @Nullable AccessRefusal recordKeyUse(AccessChange.RecordKeyUse keyUse) {
    for (AccessChange.Use use : keyUse.uses()) {
      ApiKey key = content.keys.get(use.keyId());
      if (key != null && use.atMillis() > key.lastUsedMillis()) {
        content.replace(key, key.usedAt(use.atMillis()));
      }
    }
    return null;
  }
}
