package io.raftkv.domain.access;

import java.util.Collection;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** The users by id and by name. One thread writes, any number of threads read. */
final class Users {
  private final Map<UUID, User> byId = new ConcurrentHashMap<>();
  private final Map<String, User> byName = new ConcurrentHashMap<>();
  private volatile int admins;
  private volatile int rooted;
  private volatile boolean hasHadTenancy;

  @Nullable User get(UUID id) {
    return byId.get(id);
  }

  @Nullable User get(String name) {
    return byName.get(name);
  }

  Collection<User> all() {
    return byId.values();
  }

  /** Returns whether a user with the same id or the same name exists. */
  boolean has(User user) {
    return byId.containsKey(user.id()) || byName.containsKey(user.name());
  }

  /** Adds the user, or replaces the user with the same id and name. */
  void put(User user) {
    if (user.hasTenancy()) {
      hasHadTenancy = true;
    }
    User before = byId.put(user.id(), user);
    byName.put(user.name(), user);
    count((isAdmin(user) ? 1 : 0) - (before != null && isAdmin(before) ? 1 : 0));
    countRooted(roots(user) - roots(before));
  }

  void remove(User user) {
    byId.remove(user.id());
    byName.remove(user.name());
    count(isAdmin(user) ? -1 : 0);
    countRooted(-roots(user));
  }

  private static int roots(@Nullable User user) {
    return user == null || user.scope().root() == null ? 0 : 1;
  }

  private void countRooted(int more) {
    int now = rooted; // only the writing thread changes the number
    rooted = now + more;
  }

  /** Returns whether some user has a root. */
  boolean hasRoots() {
    return rooted > 0;
  }

  boolean hasHadTenancy() {
    return hasHadTenancy;
  }

  private void count(int more) {
    int now = admins; // only the writing thread changes the number
    admins = now + more;
  }

  /** Returns whether there is an enabled admin. */
  boolean hasAdmin() {
    return admins > 0;
  }

  /** Returns whether the user is the only enabled admin. */
  boolean isLastAdmin(User user) {
    return isAdmin(user) && admins == 1;
  }

  private static boolean isAdmin(User user) {
    return user.isAdmin() && !user.disabled();
  }
}
