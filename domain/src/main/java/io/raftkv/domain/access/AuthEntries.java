package io.raftkv.domain.access;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The entries of an {@link AuthState} except its revision. Notifies the listener of each change.
 * One thread writes, any number of threads read.
 */
final class AuthEntries {
  final Users users = new Users();
  final ApiKeys keys = new ApiKeys();
  final RevokedTokens revoked = new RevokedTokens();
  private final Map<String, NamedRole> roles = new ConcurrentHashMap<>();
  private final AuthStateListener listener;
  private volatile @Nullable AuthEnabled authEnabled;

  AuthEntries(AuthStateListener listener) {
    this.listener = listener;
  }

  @Nullable NamedRole role(String name) {
    return roles.get(name);
  }

  /** Returns the named roles, ordered by name. */
  List<NamedRole> roles() {
    return sorted(roles.values(), Comparator.comparing(NamedRole::name));
  }

  @Nullable AuthEnabled authEnabled() {
    return authEnabled;
  }

  /** Returns all entries, in an order that is the same on every node. */
  List<AuthEntry> entries() {
    List<AuthEntry> entries = new ArrayList<>(roles());
    entries.addAll(sorted(users.all(), Comparator.comparing(User::id)));
    entries.addAll(sorted(keys.all(), Comparator.comparing(ApiKey::id)));
    entries.addAll(sorted(revoked.all(), Comparator.comparing(RevokedToken::id)));
    AuthEnabled now = authEnabled;
    if (now != null) {
      entries.add(now);
    }
    return entries;
  }

  static <T> List<T> sorted(Collection<T> values, Comparator<T> order) {
    List<T> sorted = new ArrayList<>(values);
    sorted.sort(order);
    return sorted;
  }

  /** Returns whether an entry from a snapshot agrees with the entries before it. */
  boolean fits(AuthEntry entry) {
    return switch (entry) {
      case NamedRole role -> roles.get(role.name()) == null;
      case User user ->
          !users.has(user)
              && user.roles().stream()
                  .allMatch(name -> name.equals(NamedRole.ROOT) || roles.get(name) != null);
      case ApiKey key -> users.get(key.userId()) != null && !keys.has(key);
      case RevokedToken token -> users.get(token.userId()) != null && !revoked.contains(token.id());
      case AuthEnabled _ -> authEnabled == null;
      case AuthRevision _ -> false;
    };
  }

  void replace(User before, User after) {
    listener.removed(before);
    put(after);
  }

  void put(User user) {
    users.put(user);
    listener.added(user);
  }

  void remove(User user) {
    users.remove(user); // first, because the user's keys are useless without the user
    listener.removed(user);
    keys.removeOf(user.id()).forEach(listener::removed);
    revoked.removeOf(user.id()).forEach(listener::removed);
  }

  void replace(ApiKey before, ApiKey after) {
    listener.removed(before);
    listener.added(after);
    keys.replace(after);
  }

  void put(ApiKey key) {
    keys.add(key);
    listener.added(key);
  }

  void remove(ApiKey key) {
    var _ = keys.remove(key.id());
    listener.removed(key);
  }

  void put(RevokedToken token) {
    revoked.add(token);
    listener.added(token);
  }

  void forgetExpired(long nowMillis) {
    revoked.removeExpired(nowMillis).forEach(listener::removed);
  }

  /** Adds the role, or replaces the role of the same name. */
  void put(NamedRole role) {
    NamedRole before = roles.put(role.name(), role);
    if (before != null) {
      listener.removed(before);
    }
    listener.added(role);
  }

  void remove(NamedRole role) {
    roles.remove(role.name());
    listener.removed(role);
  }

  /** Sets or removes the switch that enables authentication. */
  void authEnabled(@Nullable AuthEnabled next) {
    AuthEnabled before = authEnabled;
    if (before != null) {
      listener.removed(before);
    }
    if (next != null) {
      listener.added(next);
    }
    authEnabled = next;
  }
}
