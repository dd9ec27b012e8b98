package io.raftkv.domain.access;

import java.nio.charset.StandardCharsets;

/** An entry of the {@link AuthState}, as snapshots store it. */
public sealed interface AuthEntry
    permits AuthRevision, NamedRole, User, ApiKey, RevokedToken, AuthEnabled {

  /** Returns whether this is a user with a {@link Tenancy}, which version 1.3.0 cannot read. */
  default boolean hasTenancy() {
    return this instanceof User user && user.scope().tenancy() != null;
  }

  /** Returns the approximate size in the log, in bytes. */
  default int approximateBytes() {
    return switch (this) {
      case AuthRevision _, RevokedToken _ -> 48;
      case AuthEnabled(String secret) -> 8 + secret.length();
      case ApiKey key -> 100 + bytes(key.name()) + key.scope().bytes();
      case User user ->
          56
              + bytes(user.name())
              + bytes(user.passwordHash())
              + user.scope().approximateBytes()
              + user.roles().stream().mapToInt(AuthEntry::bytes).sum();
      case NamedRole role ->
          8
              + bytes(role.name())
              + role.permissions().stream().mapToInt(one -> 12 + one.range().boundBytes()).sum();
    };
  }

  private static int bytes(String text) {
    return 1 + text.getBytes(StandardCharsets.UTF_8).length;
  }
}
