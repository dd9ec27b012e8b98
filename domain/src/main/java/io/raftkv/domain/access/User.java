package io.raftkv.domain.access;

import java.util.List;
import java.util.UUID;

/**
 * A user of the store.
 *
 * @param name the unique name; see {@link #isName}
 * @param passwordHash the hash, in the format of the library that made it; empty if the user cannot
 *     log in with a password
 * @param role the role; an {@link Role#ADMIN} always has the scope of all keys
 * @param loopbackOnly whether the password is accepted only from the server's own machine, because
 *     it is still a default password
 * @param epoch the generation of the user's tokens; raising the epoch ends all earlier tokens
 * @param createdMillis the time of creation, in milliseconds since the epoch
 * @param updatedMillis the time of the last change, in milliseconds since the epoch
 * @param roles the names of the user's {@linkplain NamedRole named roles}, in ascending order. They
 *     add rights to those of {@code role} and {@code scope}
 */
public record User(
    UUID id,
    String name,
    String passwordHash,
    Role role,
    Scope scope,
    boolean disabled,
    boolean loopbackOnly,
    long epoch,
    long createdMillis,
    long updatedMillis,
    List<String> roles)
    implements AuthEntry {
  /** The longest name, in characters. Each character is one byte. */
  public static final int NAME_CHARS_MAX = 64;

  /** The longest hash of a password, in characters. Each character is one byte. */
  public static final int HASH_CHARS_MAX = 255;

  /** The largest number of named roles. */
  public static final int ROLES_MAX = 100;

  private static final String EXTENDED_CHARS = ":+=";

  /** Sorts the roles. Rejects invalid fields, and an admin with a limited scope. */
  public User {
    roles = roles.stream().distinct().sorted().toList();
    if (!isName(name)
        || passwordHash.length() > HASH_CHARS_MAX
        || epoch < 0
        || createdMillis < 0
        || updatedMillis < createdMillis
        || roles.size() > ROLES_MAX) {
      throw new IllegalArgumentException("impossible user");
    }
    if (role == Role.ADMIN && !scope.isAll()) {
      throw new IllegalArgumentException("an admin has all keys in its scope");
    }
  }

  /** Creates a user without named roles. */
  public User(
      UUID id,
      String name,
      String passwordHash,
      Role role,
      Scope scope,
      boolean disabled,
      boolean loopbackOnly,
      long epoch,
      long createdMillis,
      long updatedMillis) {
    this(
        id,
        name,
        passwordHash,
        role,
        scope,
        disabled,
        loopbackOnly,
        epoch,
        createdMillis,
        updatedMillis,
        List.of());
  }

  /** Returns whether the user is an admin, by its role or by a named role. */
  public boolean isAdmin() {
    return role == Role.ADMIN || roles.contains(NamedRole.ROOT);
  }

  /**
   * Returns whether the user reaches only the keys of its named roles. The APIs then show the role
   * {@code none}.
   */
  public boolean hasNoRole() {
    return scope.equals(Scope.NONE);
  }

  /**
   * Returns whether the text is a valid name: 1 to 64 ASCII letters, digits, or any of . _ @ - : /
   * + =
   */
  public static boolean isName(String text) {
    if (text.isEmpty() || text.length() > NAME_CHARS_MAX) {
      return false;
    }
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      boolean fits =
          (c >= 'a' && c <= 'z')
              || (c >= 'A' && c <= 'Z')
              || (c >= '0' && c <= '9')
              || c == '.'
              || c == '_'
              || c == '@'
              || c == '-'
              || EXTENDED_CHARS.indexOf(c) >= 0;
      if (!fits) {
        return false;
      }
    }
    return true;
  }

  /** Returns what the user may do. The scope lacks its tenancy, which no caller chooses. */
  public Privileges privileges() {
    return new Privileges(role, scope.withTenancy(null), roles, disabled);
  }

  User withPrivileges(Privileges next, long atMillis) {
    return changed(
            passwordHash, next.role(), next.scope(), next.disabled(), loopbackOnly, epoch, atMillis)
        .withRoles(next.roles(), atMillis);
  }

  User withRole(Role other, long atMillis) {
    return changed(passwordHash, other, scope, disabled, loopbackOnly, epoch, atMillis);
  }

  User withScope(Scope other, long atMillis) {
    return changed(passwordHash, role, other, disabled, loopbackOnly, epoch, atMillis);
  }

  User withDisabled(boolean other, long atMillis) {
    return changed(passwordHash, role, scope, other, loopbackOnly, epoch, atMillis);
  }

  /** Returns this user with a new password, which is accepted from every address. */
  User withPassword(String hash, long atMillis) {
    return changed(hash, role, scope, disabled, false, epoch + 1, atMillis);
  }

  /** Returns this user as an enabled admin with a new password and all tokens ended. */
  User reset(String hash, long atMillis) {
    return changed(hash, Role.ADMIN, Scope.ALL, false, false, epoch + 1, atMillis);
  }

  /** Returns this user with other times of creation and last change. */
  public User withTimes(long created, long updated) {
    return new User(
        id,
        name,
        passwordHash,
        role,
        scope,
        disabled,
        loopbackOnly,
        epoch,
        created,
        updated,
        roles);
  }

  /** Returns this user with these named roles instead of the present ones. */
  public User withRoles(List<String> others, long atMillis) {
    return new User(
        id,
        name,
        passwordHash,
        role,
        scope,
        disabled,
        loopbackOnly,
        epoch,
        createdMillis,
        Math.max(updatedMillis, atMillis),
        others);
  }

  /** Returns this user with all tokens ended. The new epoch is {@code least} or higher. */
  User inNextEpoch(long least) {
    long next = Math.max(least, epoch + 1);
    return changed(passwordHash, role, scope, disabled, loopbackOnly, next, updatedMillis);
  }

  private User changed(
      String nextHash,
      Role nextRole,
      Scope nextScope,
      boolean nextDisabled,
      boolean nextLoopbackOnly,
      long nextEpoch,
      long atMillis) {
    return new User(
        id,
        name,
        nextHash,
        nextRole,
        nextScope,
        nextDisabled,
        nextLoopbackOnly,
        nextEpoch,
        createdMillis,
        Math.max(updatedMillis, atMillis),
        roles);
  }

  /** Omits the hash, which must not appear in logs. */
  @Override
  public String toString() {
    return "User[" + id + ", role=" + role + "]";
  }
}
