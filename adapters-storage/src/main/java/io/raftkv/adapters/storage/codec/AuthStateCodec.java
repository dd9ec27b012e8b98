package io.raftkv.adapters.storage.codec;

import io.raftkv.domain.access.ApiKey;
import io.raftkv.domain.access.AuthEnabled;
import io.raftkv.domain.access.AuthEntry;
import io.raftkv.domain.access.AuthRevision;
import io.raftkv.domain.access.KeyDigest;
import io.raftkv.domain.access.NamedRole;
import io.raftkv.domain.access.Permission;
import io.raftkv.domain.access.Privileges;
import io.raftkv.domain.access.RevokedToken;
import io.raftkv.domain.access.Role;
import io.raftkv.domain.access.Scope;
import io.raftkv.domain.access.Tenancy;
import io.raftkv.domain.access.User;
import io.raftkv.domain.key.Key;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;

/**
 * Encodes and decodes the entries of the auth state. The package description specifies the format.
 */
public final class AuthStateCodec {
  private static final byte REVISION = 1;
  private static final byte USER = 2;
  private static final byte API_KEY = 3;
  private static final byte REVOKED_TOKEN = 4;
  private static final byte NAMED_ROLE = 5;

  /** A user with named roles. A user without any has the tag that it always had. */
  private static final byte USER_WITH_ROLES = 6;

  private static final byte AUTH_ENABLED = 7;

  private static final int DISABLED = 1;
  private static final int LOOPBACK_ONLY = 2;
  private static final int ALL_KEYS = 0xFFFF;

  /** Comes before the root of a scope that has one, and then the prefixes. */
  private static final int ROOT = 0xFFFE;

  /** Comes before the tenancy of a scope that has one, and then the root. */
  private static final int TENANCY = 0xFFFD;

  private static final int ID_BYTES = 16;

  private AuthStateCodec() {}

  /** Returns the number of bytes that {@link #encode} will write. */
  public static int size(AuthEntry entry) {
    return 1
        + switch (entry) {
          case AuthRevision _ -> 8;
          case User user -> size(user) + rolesSize(user);
          case NamedRole role -> size(role);
          case AuthEnabled(String secret) -> size(secret);
          case ApiKey key -> size(key);
          case RevokedToken _ -> 2 * ID_BYTES + 8;
        };
  }

  private static int rolesSize(User user) {
    return user.roles().isEmpty()
        ? 0
        : 1 + user.roles().stream().mapToInt(AuthStateCodec::size).sum();
  }

  static int size(NamedRole role) {
    return size(role.name()) + 2 + role.permissions().stream().mapToInt(AuthStateCodec::size).sum();
  }

  static int size(Permission permission) {
    return 1 + RangeCodec.size(permission.range());
  }

  static int size(User user) {
    return ID_BYTES
        + size(user.name())
        + size(user.passwordHash())
        + 1
        + size(user.scope())
        + 1
        + 3 * 8;
  }

  static int size(ApiKey key) {
    return 2 * ID_BYTES + KeyDigest.BYTES + size(key.name()) + 1 + size(key.scope()) + 3 * 8;
  }

  static int size(Scope scope) {
    Tenancy tenancy = scope.tenancy();
    return (tenancy == null ? 0 : 2 + size(tenancy))
        + (scope.root() == null ? 2 : 4)
        + scope.bytes();
  }

  private static int size(Tenancy tenancy) {
    return ID_BYTES
        + 8
        + SequenceCodec.size(tenancy.starts(), one -> RangeCodec.size(one.range()) + 9);
  }

  static int size(Privileges privileges) {
    return 2
        + size(privileges.scope())
        + SequenceCodec.size(privileges.roles(), AuthStateCodec::size);
  }

  static int size(String text) {
    return 1 + text.getBytes(StandardCharsets.UTF_8).length;
  }

  /** Writes the entry at the buffer's position. */
  public static void encode(AuthEntry entry, ByteBuffer out) {
    switch (entry) {
      case AuthRevision authRevision -> out.put(REVISION).putLong(authRevision.revision());
      case NamedRole role -> put(role, out.put(NAMED_ROLE));
      case AuthEnabled(String secret) -> put(secret, out.put(AUTH_ENABLED));
      case User user when user.roles().isEmpty() -> put(user, out.put(USER));
      case User user -> {
        put(user, out.put(USER_WITH_ROLES));
        out.put((byte) user.roles().size());
        user.roles().forEach(role -> put(role, out));
      }
      case ApiKey key -> put(key, out.put(API_KEY));
      case RevokedToken token -> put(token, out.put(REVOKED_TOKEN));
    }
  }

  static void put(NamedRole role, ByteBuffer out) {
    put(role.name(), out);
    out.putShort((short) role.permissions().size());
    role.permissions().forEach(permission -> put(permission, out));
  }

  static void put(Permission permission, ByteBuffer out) {
    RangeCodec.encode(permission.range(), out.put((byte) permission.type().number()));
  }

  /** Writes the user without its named roles. */
  static void put(User user, ByteBuffer out) {
    put(user.id(), out);
    put(user.name(), out);
    put(user.passwordHash(), out);
    out.put((byte) user.role().level());
    put(user.scope(), out);
    int flags = (user.disabled() ? DISABLED : 0) | (user.loopbackOnly() ? LOOPBACK_ONLY : 0);
    out.put((byte) flags);
    out.putLong(user.epoch()).putLong(user.createdMillis()).putLong(user.updatedMillis());
  }

  static void put(ApiKey key, ByteBuffer out) {
    put(key.id(), out);
    key.digest().writeTo(out);
    put(key.userId(), out);
    put(key.name(), out);
    out.put((byte) key.role().level());
    put(key.scope(), out);
    out.putLong(key.createdMillis()).putLong(key.expiresMillis()).putLong(key.lastUsedMillis());
  }

  static void put(RevokedToken token, ByteBuffer out) {
    put(token.id(), out);
    put(token.userId(), out);
    out.putLong(token.expiresMillis());
  }

  static void put(UUID id, ByteBuffer out) {
    out.putLong(id.getMostSignificantBits()).putLong(id.getLeastSignificantBits());
  }

  static void put(Scope scope, ByteBuffer out) {
    List<Key> prefixes = scope.prefixes();
    Key root = scope.root();
    if (scope.tenancy() != null) {
      put(scope.tenancy(), out.putShort((short) TENANCY));
    }
    if (root != null) {
      root.writeTo(out.putShort((short) ROOT).putShort((short) root.size()));
    }
    if (prefixes == null) {
      out.putShort((short) ALL_KEYS);
      return;
    }
    if (prefixes.size() >= TENANCY) {
      throw new IllegalArgumentException("a scope has fewer than " + TENANCY + " prefixes");
    }
    out.putShort((short) prefixes.size());
    for (Key prefix : prefixes) {
      prefix.writeTo(out.putShort((short) prefix.size()));
    }
  }

  private static void put(Tenancy tenancy, ByteBuffer out) {
    put(tenancy.id(), out);
    out.putLong(tenancy.sinceMillis()).putInt(tenancy.starts().size());
    for (Tenancy.Start start : tenancy.starts()) {
      RangeCodec.encode(start.range(), out);
      out.putLong(start.revision()).put((byte) (start.isEmpty() ? 1 : 0));
    }
  }

  static void put(Privileges privileges, ByteBuffer out) {
    put(privileges.scope(), out.put((byte) privileges.role().level()));
    SequenceCodec.put(privileges.roles(), AuthStateCodec::put, out);
    out.put((byte) (privileges.disabled() ? 1 : 0));
  }

  static void put(String text, ByteBuffer out) {
    byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
    if (bytes.length > 255) {
      throw new IllegalArgumentException("a text of the directory has at most 255 bytes");
    }
    out.put((byte) bytes.length).put(bytes);
  }

  /**
   * Reads the entry at the buffer's position.
   *
   * @throws IllegalArgumentException if the bytes are not an entry
   * @throws BufferUnderflowException if the buffer ends too early
   */
  public static AuthEntry decode(ByteBuffer in) {
    byte tag = in.get();
    return switch (tag) {
      case REVISION -> new AuthRevision(in.getLong());
      case USER -> user(in);
      case USER_WITH_ROLES -> userWithRoles(in);
      case NAMED_ROLE -> namedRole(in);
      case AUTH_ENABLED -> new AuthEnabled(text(in));
      case API_KEY -> apiKey(in);
      case REVOKED_TOKEN -> revokedToken(in);
      default -> throw new IllegalArgumentException("unknown part of the directory " + tag);
    };
  }

  static NamedRole namedRole(ByteBuffer in) {
    String name = text(in);
    List<Permission> permissions = new ArrayList<>();
    for (int i = in.getShort() & 0xFFFF; i > 0; i--) {
      permissions.add(permission(in));
    }
    return new NamedRole(name, permissions);
  }

  static Permission permission(ByteBuffer in) {
    return new Permission(Permission.Type.of(in.get()), RangeCodec.decode(in));
  }

  private static User userWithRoles(ByteBuffer in) {
    User user = user(in);
    List<String> roles = new ArrayList<>();
    for (int i = in.get() & 0xFF; i > 0; i--) {
      roles.add(text(in));
    }
    return user.withRoles(roles, user.updatedMillis());
  }

  static User user(ByteBuffer in) {
    UUID id = id(in);
    String name = text(in);
    String hash = text(in);
    Role role = role(in);
    Scope scope = scope(in);
    int flags = in.get();
    if ((flags & ~(DISABLED | LOOPBACK_ONLY)) != 0) {
      throw new IllegalArgumentException("unknown flags of a user");
    }
    return new User(
        id,
        name,
        hash,
        role,
        scope,
        (flags & DISABLED) != 0,
        (flags & LOOPBACK_ONLY) != 0,
        in.getLong(),
        in.getLong(),
        in.getLong());
  }

  static ApiKey apiKey(ByteBuffer in) {
    UUID id = id(in);
    KeyDigest digest = KeyDigest.wrap(SequenceCodec.bytes(in, KeyDigest.BYTES));
    return new ApiKey(
        id,
        digest,
        id(in),
        text(in),
        role(in),
        scope(in),
        in.getLong(),
        in.getLong(),
        in.getLong());
  }

  static RevokedToken revokedToken(ByteBuffer in) {
    return new RevokedToken(id(in), id(in), in.getLong());
  }

  static UUID id(ByteBuffer in) {
    return new UUID(in.getLong(), in.getLong());
  }

  static Role role(ByteBuffer in) {
    return Role.ofLevel(in.get());
  }

  static Scope scope(ByteBuffer in) {
    int count = in.getShort() & 0xFFFF;
    Tenancy tenancy = null;
    if (count == TENANCY) {
      tenancy = new Tenancy(id(in), in.getLong(), SequenceCodec.list(in, AuthStateCodec::start));
      count = in.getShort() & 0xFFFF;
    }
    Key root = null;
    if (count == ROOT) {
      root = Key.wrap(SequenceCodec.bytes(in, in.getShort() & 0xFFFF));
      count = in.getShort() & 0xFFFF;
    }
    if (count == ALL_KEYS) {
      return new Scope(null, root, tenancy);
    }
    List<Key> prefixes = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      prefixes.add(Key.wrap(SequenceCodec.bytes(in, in.getShort() & 0xFFFF)));
    }
    return new Scope(prefixes, root, tenancy);
  }

  private static Tenancy.Start start(ByteBuffer in) {
    return new Tenancy.Start(RangeCodec.decode(in), in.getLong(), AccessCodec.flag(in));
  }

  static Privileges privileges(ByteBuffer in) {
    return new Privileges(
        role(in), scope(in), SequenceCodec.list(in, AuthStateCodec::text), AccessCodec.flag(in));
  }

  static String text(ByteBuffer in) {
    byte[] bytes = SequenceCodec.bytes(in, in.get() & 0xFF);
    String text = new String(bytes, StandardCharsets.UTF_8);
    // With replacement characters the text could be too long to be written again.
    if (!Arrays.equals(bytes, text.getBytes(StandardCharsets.UTF_8))) {
      throw new IllegalArgumentException("a text that is not UTF-8");
    }
    return text;
  }
}
