package io.raftkv.domain.access;

import java.util.List;

/**
 * Everything about a user that decides what it may do.
 *
 * @param roles the names of the named roles, in ascending order
 */
public record Privileges(Role role, Scope scope, List<String> roles, boolean disabled) {
  /** Sorts the roles. */
  public Privileges {
    roles = roles.stream().distinct().sorted().toList();
  }

  public Privileges withScope(Scope other) {
    return new Privileges(role, other, roles, disabled);
  }

  /** Returns the approximate size in the log, in bytes. */
  int approximateBytes() {
    return 16 + scope.approximateBytes() + roles.size() * (1 + User.NAME_CHARS_MAX);
  }
}
