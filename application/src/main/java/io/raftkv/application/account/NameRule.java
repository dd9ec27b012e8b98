package io.raftkv.application.account;

import io.raftkv.domain.access.User;

/** The rule for names of users and roles, as a text for people. */
final class NameRule {
  /** The rule, to follow "is". */
  static final String RULE =
      "1 to " + User.NAME_CHARS_MAX + " letters, digits, or any of . _ @ - : + =";

  private NameRule() {}
}
