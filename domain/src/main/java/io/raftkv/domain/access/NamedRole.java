package io.raftkv.domain.access;

import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.key.KeyRanges;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A set of permissions that admins give to users under a name.
 *
 * @param name the unique name, which follows the rule for names of users
 * @param permissions the permissions, at most one for each range. The order of the list does not
 *     matter, since it is sorted
 */
public record NamedRole(String name, List<Permission> permissions) implements AuthEntry {
  /** The name of the role whose users are admins, whatever its permissions are. */
  public static final String ROOT = "root";

  /** The largest number of permissions. */
  public static final int PERMISSIONS_MAX = 1_000;

  /** The largest size of the permissions' keys together, in bytes. */
  public static final int BYTES_MAX = 64 * 1024;

  /** Sorts the permissions. Rejects an invalid name, and two permissions for one range. */
  public NamedRole {
    List<Permission> sorted = new ArrayList<>(permissions);
    sorted.sort(Comparator.comparing(Permission::range, NamedRole::compare));
    permissions = List.copyOf(sorted);
    long ranges = permissions.stream().map(Permission::range).distinct().count();
    if (!User.isName(name) || ranges < permissions.size()) {
      throw new IllegalArgumentException("impossible role");
    }
  }

  /** Orders ranges by their lower bounds, then by their upper bounds. */
  private static int compare(KeyRange one, KeyRange other) {
    int byFrom = compare(one.from(), other.from(), -1);
    int byTo = byFrom != 0 ? byFrom : compare(one.to(), other.to(), 1);
    int byFirst = byTo != 0 ? byTo : Boolean.compare(one.fromInclusive(), other.fromInclusive());
    return byFirst != 0 ? byFirst : Boolean.compare(one.toInclusive(), other.toInclusive());
  }

  /**
   * Compares two bounds. A missing one is like the least key for -1, and like the greatest for 1.
   */
  private static int compare(@Nullable Key one, @Nullable Key other, int missing) {
    if (one != null && other != null) {
      return one.compareTo(other);
    }
    return one == null && other == null ? 0 : one == null ? missing : -missing;
  }

  /** Returns whether the role is larger than the auth state accepts. */
  public boolean isTooLarge() {
    long bytes = permissions.stream().mapToLong(one -> one.range().boundBytes()).sum();
    return permissions.size() > PERMISSIONS_MAX || bytes > BYTES_MAX;
  }

  /** Returns this role with the permission in place of any other one for the same range. */
  NamedRole with(Permission permission) {
    List<Permission> all = new ArrayList<>(without(permission.range()).permissions);
    all.add(permission);
    return new NamedRole(name, all);
  }

  /** Returns this role without the permission for exactly this range. */
  NamedRole without(KeyRange range) {
    return new NamedRole(
        name, permissions.stream().filter(one -> !one.range().equals(range)).toList());
  }

  /** Returns the rights that the role gives. */
  Rights rights() {
    if (name.equals(ROOT)) {
      return Rights.ADMIN;
    }
    KeyRanges writable = ranges(permissions.stream().filter(one -> one.type().writes()).toList());
    return new Rights(
        writable.isEmpty() ? Role.READ : Role.WRITE,
        ranges(permissions.stream().filter(one -> one.type().reads()).toList()),
        writable);
  }

  private static KeyRanges ranges(List<Permission> permissions) {
    return new KeyRanges(permissions.stream().map(Permission::range).toList());
  }

  /** Returns only the number of permissions, because keys can be private. */
  @Override
  public String toString() {
    return "NamedRole[" + name + ", " + permissions.size() + " permissions]";
  }
}
