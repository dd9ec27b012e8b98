package io.raftkv.domain.access;

import io.raftkv.domain.BatchFormat;
import io.raftkv.domain.key.KeyRange;
import java.util.List;
import java.util.UUID;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * A change to the {@link AuthState}. All times are milliseconds since the epoch, from the
 * proposer's clock.
 */
public sealed interface AccessChange {
  /** Creates the first user, an admin, and optionally an API key for it. Refused if users exist. */
  record CreateFirstAdmin(User admin, @Nullable ApiKey key) implements AccessChange {}

  /**
   * Sets a user's password, makes the user an admin and enables it. Creates the user if the name is
   * unknown. Meant for operators who have lost all passwords.
   *
   * @param admin the user; its id and creation time count only if the user is created
   */
  record ResetAdmin(User admin) implements AccessChange {}

  /** Adds a user without named roles. */
  record AddUser(User user) implements AccessChange {
    /** Rejects a user with named roles, which the stored form of this change does not have. */
    public AddUser {
      if (!user.roles().isEmpty()) {
        throw new IllegalArgumentException("a new user has no named roles");
      }
    }
  }

  /** Removes a user and all its API keys. */
  record DeleteUser(UUID userId) implements AccessChange {}

  record SetRole(UUID userId, Role role, long atMillis) implements AccessChange {}

  /** Changes the keys that a user can access. */
  record SetScope(UUID userId, Scope scope, long atMillis) implements AccessChange {}

  /** Disables or enables a user. */
  record SetDisabled(UUID userId, boolean disabled, long atMillis) implements AccessChange {}

  /**
   * Changes a user's password and ends the user's tokens.
   *
   * @param epoch the user's epoch when the old password was checked; {@link #ANY_EPOCH} if the old
   *     password was not checked
   */
  record SetPassword(UUID userId, String passwordHash, long epoch, long atMillis)
      implements AccessChange {
    /** The epoch of a change for which the old password was not checked. */
    public static final long ANY_EPOCH = -1;

    /** Omits the hash, which must not appear in logs. */
    @Override
    public String toString() {
      return "SetPassword[" + userId + "]";
    }
  }

  record AddKey(ApiKey key) implements AccessChange {}

  record DeleteKey(UUID keyId) implements AccessChange {}

  /** Revokes a token before it expires. */
  record Revoke(RevokedToken token) implements AccessChange {}

  /** A change of named roles or of who has them, or one that enables or disables authentication. */
  sealed interface RoleChange extends AccessChange {}

  record AddRole(NamedRole role) implements RoleChange {}

  /** Removes a named role, also from its users. */
  record DeleteRole(String name) implements RoleChange {}

  /** Gives a named role a permission, which replaces its permission for the same range. */
  record GrantPermission(String role, Permission permission) implements RoleChange {}

  /** Takes the permission for exactly this range from a named role. */
  record RevokePermission(String role, KeyRange range) implements RoleChange {}

  /** Gives a user a named role. */
  record GrantRole(UUID userId, String role, long atMillis) implements RoleChange {}

  /**
   * Replaces all of a user's privileges at once.
   *
   * @param expected the {@link User#privileges} that the user must still have
   */
  record UpdateUser(UUID userId, Privileges expected, Privileges privileges, long atMillis)
      implements RoleChange {}

  /** Takes a named role from a user. */
  record RevokeRole(UUID userId, String role, long atMillis) implements RoleChange {}

  /**
   * Enables authentication on all nodes. Changes nothing if it is enabled already.
   *
   * @param authEnabled the switch, with a new secret
   */
  record EnableAuth(AuthEnabled authEnabled) implements RoleChange {}

  /** Disables authentication. Changes nothing if it is not enabled. */
  record DisableAuth() implements RoleChange {}

  /** Records when API keys were last used. This change does not raise the auth revision. */
  record RecordKeyUse(List<Use> uses) implements AccessChange {
    public RecordKeyUse {
      uses = List.copyOf(uses);
    }
  }

  /** The time of an API key's last use. */
  record Use(UUID keyId, long atMillis) {}

  /** Returns the approximate size of the change in memory and in the log, in bytes. */
  default int approximateBytes() {
    return switch (this) {
      case CreateFirstAdmin(User admin, ApiKey key) ->
          approximateBytes(admin) + (key == null ? 0 : approximateBytes(key));
      case AddUser(User user) -> approximateBytes(user);
      case ResetAdmin(User user) -> approximateBytes(user);
      case AddKey(ApiKey key) -> approximateBytes(key);
      case SetScope set -> 64 + set.scope().approximateBytes();
      case UpdateUser update ->
          64 + update.expected().approximateBytes() + update.privileges().approximateBytes();
      case SetPassword _ -> 64 + User.HASH_CHARS_MAX;
      case RecordKeyUse keyUse -> 16 + 24 * keyUse.uses().size();
      case AddRole(NamedRole role) ->
          64 + role.permissions().stream().mapToInt(Permission::approximateBytes).sum();
      case GrantPermission(String _, Permission permission) -> 64 + permission.approximateBytes();
      case RevokePermission(String _, KeyRange range) -> 128 + range.boundBytes();
      case EnableAuth _ -> 256;
      case DeleteRole _, GrantRole _, RevokeRole _, DisableAuth _ -> 128;
      case DeleteUser _, SetRole _, SetDisabled _, DeleteKey _, Revoke _ -> 64;
    };
  }

  private static int approximateBytes(User user) {
    return 128
        + user.name().length()
        + user.passwordHash().length()
        + user.scope().approximateBytes();
  }

  private static int approximateBytes(ApiKey key) {
    return 128 + ApiKey.NAME_BYTES_MAX + key.scope().bytes();
  }

  /** Returns the {@link BatchFormat} that the change needs. */
  default int format() {
    return BatchFormat.thirteenthIf(
        switch (this) {
          case AddUser(User user) -> user.hasTenancy();
          case SetScope set -> set.scope().tenancy() != null;
          case UpdateUser _ -> true;
          default -> false;
        });
  }

  /** Returns the same change with another scope, if it gives a user one. */
  default AccessChange withScope(UnaryOperator<Scope> convert) {
    return switch (this) {
      case AddUser(User user) ->
          new AddUser(user.withScope(convert.apply(user.scope()), user.updatedMillis()));
      case SetScope(UUID id, Scope scope, long at) -> new SetScope(id, convert.apply(scope), at);
      case UpdateUser(UUID id, Privileges expected, Privileges next, long at) ->
          new UpdateUser(id, expected, next.withScope(convert.apply(next.scope())), at);
      default -> this;
    };
  }
}
