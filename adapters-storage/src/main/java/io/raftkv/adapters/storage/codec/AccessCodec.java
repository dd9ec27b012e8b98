package io.raftkv.adapters.storage.codec;

import io.raftkv.domain.access.AccessChange;
import io.raftkv.domain.access.Actor;
import io.raftkv.domain.access.ApiKey;
import io.raftkv.domain.access.AuthContext;
import io.raftkv.domain.access.AuthEnabled;
import io.raftkv.domain.access.Credential;
import io.raftkv.domain.access.NamedRole;
import io.raftkv.domain.access.Permission;
import io.raftkv.domain.access.Privileges;
import io.raftkv.domain.access.User;
import io.raftkv.domain.key.KeyRange;
import java.nio.ByteBuffer;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Encodes and decodes the auth context of a command, and changes of the auth state. The package
 * description specifies the format.
 */
final class AccessCodec {
  private static final byte KEY = 1;
  private static final byte TOKEN = 2;
  private static final byte CERTIFICATE = 3;

  private static final byte CREATE_FIRST_ADMIN = 1;
  private static final byte ADD_USER = 2;
  private static final byte DELETE_USER = 3;
  private static final byte SET_ROLE = 4;
  private static final byte SET_SCOPE = 5;
  private static final byte SET_DISABLED = 6;
  private static final byte SET_PASSWORD = 7;
  private static final byte ADD_KEY = 8;
  private static final byte DELETE_KEY = 9;
  private static final byte REVOKE = 10;
  private static final byte RECORD_KEY_USE = 11;
  private static final byte RESET_ADMIN = 12;
  private static final byte ADD_ROLE = 13;
  private static final byte DELETE_ROLE = 14;
  private static final byte GRANT_PERMISSION = 15;
  private static final byte REVOKE_PERMISSION = 16;
  private static final byte GRANT_ROLE = 17;
  private static final byte REVOKE_ROLE = 18;
  private static final byte ENABLE_AUTH = 19;
  private static final byte DISABLE_AUTH = 20;
  private static final byte UPDATE_USER = 21;

  private static final int ID_BYTES = 16;

  private AccessCodec() {}

  static int size(AuthContext authContext) {
    return ID_BYTES
        + 1
        + switch (authContext.actor().credential()) {
          case Credential.Key _ -> ID_BYTES;
          case Credential.Token _ -> ID_BYTES + 8;
          case Credential.Certificate _ -> 0;
        }
        + 8;
  }

  static void encode(AuthContext authContext, ByteBuffer out) {
    AuthStateCodec.put(authContext.actor().userId(), out);
    switch (authContext.actor().credential()) {
      case Credential.Key(UUID id) -> AuthStateCodec.put(id, out.put(KEY));
      case Credential.Token(UUID id, long epoch) -> {
        AuthStateCodec.put(id, out.put(TOKEN));
        out.putLong(epoch);
      }
      case Credential.Certificate _ -> out.put(CERTIFICATE);
    }
    out.putLong(authContext.authRevision());
  }

  /** Reads an auth context; throws as {@link AuthStateCodec#decode}. */
  static AuthContext authContext(ByteBuffer in) {
    UUID userId = AuthStateCodec.id(in);
    byte tag = in.get();
    Credential credential =
        switch (tag) {
          case KEY -> new Credential.Key(AuthStateCodec.id(in));
          case TOKEN -> new Credential.Token(AuthStateCodec.id(in), in.getLong());
          case CERTIFICATE -> new Credential.Certificate();
          default -> throw new IllegalArgumentException("unknown credential " + tag);
        };
    return new AuthContext(new Actor(userId, credential), in.getLong());
  }

  static int size(AccessChange change) {
    return 1
        + switch (change) {
          case AccessChange.CreateFirstAdmin(User admin, ApiKey key) ->
              AuthStateCodec.size(admin) + 1 + (key == null ? 0 : AuthStateCodec.size(key));
          case AccessChange.AddUser(User user) -> AuthStateCodec.size(user);
          case AccessChange.ResetAdmin(User admin) -> AuthStateCodec.size(admin);
          case AccessChange.DeleteUser _, AccessChange.DeleteKey _ -> ID_BYTES;
          case AccessChange.SetRole _, AccessChange.SetDisabled _ -> ID_BYTES + 1 + 8;
          case AccessChange.SetScope set -> ID_BYTES + AuthStateCodec.size(set.scope()) + 8;
          case AccessChange.SetPassword set ->
              ID_BYTES + AuthStateCodec.size(set.passwordHash()) + 16;
          case AccessChange.AddKey(ApiKey key) -> AuthStateCodec.size(key);
          case AccessChange.Revoke _ -> 2 * ID_BYTES + 8;
          case AccessChange.RecordKeyUse keyUse -> 4 + (ID_BYTES + 8) * keyUse.uses().size();
          case AccessChange.RoleChange roleChange -> size(roleChange);
        };
  }

  private static int size(AccessChange.RoleChange change) {
    return switch (change) {
      case AccessChange.AddRole(NamedRole role) -> AuthStateCodec.size(role);
      case AccessChange.DeleteRole(String name) -> AuthStateCodec.size(name);
      case AccessChange.GrantPermission(String role, Permission permission) ->
          AuthStateCodec.size(role) + AuthStateCodec.size(permission);
      case AccessChange.RevokePermission(String role, KeyRange range) ->
          AuthStateCodec.size(role) + RangeCodec.size(range);
      case AccessChange.GrantRole grant -> ID_BYTES + AuthStateCodec.size(grant.role()) + 8;
      case AccessChange.RevokeRole revoke -> ID_BYTES + AuthStateCodec.size(revoke.role()) + 8;
      case AccessChange.EnableAuth enable ->
          AuthStateCodec.size(enable.authEnabled().tokenSecret());
      case AccessChange.DisableAuth _ -> 0;
      case AccessChange.UpdateUser(_, Privileges expected, Privileges next, _) ->
          ID_BYTES + AuthStateCodec.size(expected) + AuthStateCodec.size(next) + 8;
    };
  }

  static void encode(AccessChange change, ByteBuffer out) {
    switch (change) {
      case AccessChange.CreateFirstAdmin(User admin, ApiKey key) ->
          putFirstAdmin(admin, key, out.put(CREATE_FIRST_ADMIN));
      case AccessChange.AddUser(User user) -> AuthStateCodec.put(user, out.put(ADD_USER));
      case AccessChange.ResetAdmin(User admin) -> AuthStateCodec.put(admin, out.put(RESET_ADMIN));
      case AccessChange.DeleteUser(UUID id) -> AuthStateCodec.put(id, out.put(DELETE_USER));
      case AccessChange.SetRole set -> {
        AuthStateCodec.put(set.userId(), out.put(SET_ROLE));
        out.put((byte) set.role().level());
        out.putLong(set.atMillis());
      }
      case AccessChange.SetScope set -> {
        AuthStateCodec.put(set.userId(), out.put(SET_SCOPE));
        AuthStateCodec.put(set.scope(), out);
        out.putLong(set.atMillis());
      }
      case AccessChange.SetDisabled set -> {
        AuthStateCodec.put(set.userId(), out.put(SET_DISABLED));
        out.put((byte) (set.disabled() ? 1 : 0)).putLong(set.atMillis());
      }
      case AccessChange.SetPassword set -> {
        AuthStateCodec.put(set.userId(), out.put(SET_PASSWORD));
        AuthStateCodec.put(set.passwordHash(), out);
        out.putLong(set.epoch()).putLong(set.atMillis());
      }
      case AccessChange.AddKey(ApiKey key) -> AuthStateCodec.put(key, out.put(ADD_KEY));
      case AccessChange.DeleteKey(UUID id) -> AuthStateCodec.put(id, out.put(DELETE_KEY));
      case AccessChange.Revoke revoke -> AuthStateCodec.put(revoke.token(), out.put(REVOKE));
      case AccessChange.RecordKeyUse keyUse -> {
        out.put(RECORD_KEY_USE).putInt(keyUse.uses().size());
        for (AccessChange.Use use : keyUse.uses()) {
          AuthStateCodec.put(use.keyId(), out);
          out.putLong(use.atMillis());
        }
      }
      case AccessChange.RoleChange roleChange -> encode(roleChange, out);
    }
  }

  private static void encode(AccessChange.RoleChange change, ByteBuffer out) {
    switch (change) {
      case AccessChange.AddRole(NamedRole role) -> AuthStateCodec.put(role, out.put(ADD_ROLE));
      case AccessChange.DeleteRole(String name) -> AuthStateCodec.put(name, out.put(DELETE_ROLE));
      case AccessChange.GrantPermission(String role, Permission permission) -> {
        AuthStateCodec.put(role, out.put(GRANT_PERMISSION));
        AuthStateCodec.put(permission, out);
      }
      case AccessChange.RevokePermission(String role, KeyRange range) -> {
        AuthStateCodec.put(role, out.put(REVOKE_PERMISSION));
        RangeCodec.encode(range, out);
      }
      case AccessChange.GrantRole grant -> {
        AuthStateCodec.put(grant.userId(), out.put(GRANT_ROLE));
        AuthStateCodec.put(grant.role(), out);
        out.putLong(grant.atMillis());
      }
      case AccessChange.RevokeRole revoke -> {
        AuthStateCodec.put(revoke.userId(), out.put(REVOKE_ROLE));
        AuthStateCodec.put(revoke.role(), out);
        out.putLong(revoke.atMillis());
      }
      case AccessChange.EnableAuth enable ->
          AuthStateCodec.put(enable.authEnabled().tokenSecret(), out.put(ENABLE_AUTH));
      case AccessChange.DisableAuth _ -> out.put(DISABLE_AUTH);
      case AccessChange.UpdateUser update -> {
        AuthStateCodec.put(update.userId(), out.put(UPDATE_USER));
        AuthStateCodec.put(update.expected(), out);
        AuthStateCodec.put(update.privileges(), out);
        out.putLong(update.atMillis());
      }
    }
  }

  private static void putFirstAdmin(User admin, @Nullable ApiKey key, ByteBuffer out) {
    AuthStateCodec.put(admin, out);
    out.put((byte) (key == null ? 0 : 1));
    if (key != null) {
      AuthStateCodec.put(key, out);
    }
  }

  /** Reads a change of the auth state; throws as {@link AuthStateCodec#decode}. */
  static AccessChange change(ByteBuffer in) {
    byte tag = in.get();
    return switch (tag) {
      case CREATE_FIRST_ADMIN ->
          new AccessChange.CreateFirstAdmin(
              AuthStateCodec.user(in), flag(in) ? AuthStateCodec.apiKey(in) : null);
      case RESET_ADMIN -> new AccessChange.ResetAdmin(AuthStateCodec.user(in));
      case ADD_USER -> new AccessChange.AddUser(AuthStateCodec.user(in));
      case DELETE_USER -> new AccessChange.DeleteUser(AuthStateCodec.id(in));
      case SET_ROLE ->
          new AccessChange.SetRole(AuthStateCodec.id(in), AuthStateCodec.role(in), in.getLong());
      case SET_SCOPE ->
          new AccessChange.SetScope(AuthStateCodec.id(in), AuthStateCodec.scope(in), in.getLong());
      case SET_DISABLED ->
          new AccessChange.SetDisabled(AuthStateCodec.id(in), flag(in), in.getLong());
      case SET_PASSWORD ->
          new AccessChange.SetPassword(
              AuthStateCodec.id(in), AuthStateCodec.text(in), in.getLong(), in.getLong());
      case ADD_KEY -> new AccessChange.AddKey(AuthStateCodec.apiKey(in));
      case DELETE_KEY -> new AccessChange.DeleteKey(AuthStateCodec.id(in));
      case REVOKE -> new AccessChange.Revoke(AuthStateCodec.revokedToken(in));
      case RECORD_KEY_USE -> recordKeyUse(in);
      case ADD_ROLE -> new AccessChange.AddRole(AuthStateCodec.namedRole(in));
      case DELETE_ROLE -> new AccessChange.DeleteRole(AuthStateCodec.text(in));
      case GRANT_PERMISSION ->
          new AccessChange.GrantPermission(AuthStateCodec.text(in), AuthStateCodec.permission(in));
      case REVOKE_PERMISSION ->
          new AccessChange.RevokePermission(AuthStateCodec.text(in), RangeCodec.decode(in));
      case GRANT_ROLE ->
          new AccessChange.GrantRole(AuthStateCodec.id(in), AuthStateCodec.text(in), in.getLong());
      case REVOKE_ROLE ->
          new AccessChange.RevokeRole(AuthStateCodec.id(in), AuthStateCodec.text(in), in.getLong());
      case ENABLE_AUTH -> new AccessChange.EnableAuth(new AuthEnabled(AuthStateCodec.text(in)));
      case DISABLE_AUTH -> new AccessChange.DisableAuth();
      case UPDATE_USER ->
          new AccessChange.UpdateUser(
              AuthStateCodec.id(in),
              AuthStateCodec.privileges(in),
              AuthStateCodec.privileges(in),
              in.getLong());
      default -> throw new IllegalArgumentException("unknown change of the directory " + tag);
    };
  }

  static boolean flag(ByteBuffer in) {
    byte flag = in.get();
    if (flag != 0 && flag != 1) {
      throw new IllegalArgumentException("a flag is 0 or 1, not " + flag);
    }
    return flag == 1;
  }

  private static AccessChange recordKeyUse(ByteBuffer in) {
    return new AccessChange.RecordKeyUse(
        SequenceCodec.list(
            in, ID_BYTES + 8, _ -> new AccessChange.Use(AuthStateCodec.id(in), in.getLong())));
  }
}
