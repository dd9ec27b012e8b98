package io.raftkv.domain.access;

import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.key.KeyRanges;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * The actions and keys that a caller is allowed.
 *
 * @param role the highest role that the caller has for any key. It decides about everything that is
 *     not about certain keys
 * @param readable the keys that the caller may read
 * @param writable the keys that the caller may change
 */
public record Rights(Role role, KeyRanges readable, KeyRanges writable) {
  public static final Rights ADMIN = new Rights(Role.ADMIN, KeyRanges.ALL, KeyRanges.ALL);

  /** The rights of somebody who may reach no key. */
  public static final Rights NONE = new Rights(Role.READ, KeyRanges.NONE, KeyRanges.NONE);

  /** Returns the rights that a role gives to the keys of a scope. */
  public static Rights of(Role role, Scope scope) {
    return switch (role) {
      case ADMIN -> ADMIN;
      case WRITE -> {
        KeyRanges keys = scope.ranges();
        yield new Rights(role, keys, keys);
      }
      case READ -> new Rights(role, scope.ranges(), KeyRanges.NONE);
    };
  }

  /** Returns the rights to do what at least one of both allows. */
  public Rights or(Rights other) {
    return new Rights(
        role.includes(other.role) ? role : other.role,
        readable.or(other.readable),
        writable.or(other.writable));
  }

  /** Returns the rights to do only what both allow. */
  public Rights and(Rights other) {
    return new Rights(
        role.atMost(other.role), readable.and(other.readable), writable.and(other.writable));
  }

  /** Returns whether the other rights allow everything that these rights allow. */
  public boolean isWithin(Rights other) {
    return other.role.includes(role)
        && readable.isWithin(other.readable)
        && writable.isWithin(other.writable);
  }

  /** Returns the readable and the writable keys as permissions. */
  public List<Permission> permissions() {
    Set<KeyRange> onlyWritable = new LinkedHashSet<>(writable.parts());
    List<Permission> all = new ArrayList<>();
    for (KeyRange range : readable.parts()) {
      boolean writes = onlyWritable.remove(range);
      all.add(new Permission(writes ? Permission.Type.READ_WRITE : Permission.Type.READ, range));
    }
    onlyWritable.forEach(range -> all.add(new Permission(Permission.Type.WRITE, range)));
    return all;
  }

  /** Returns the keys with which the caller may perform the action. */
  KeyRanges keys(Action action) {
    return action == Action.READ_KEYS ? readable : writable;
  }
}
