package io.raftkv.application.problem;

import io.raftkv.domain.access.Denial;

/** Describes why callers are turned away, for replies and for the audit log. */
public final class DenialMessages {
  private DenialMessages() {}

  /** Returns the reason as a clause without a remedy. The caller may read this clause. */
  public static String of(Denial why) {
    return switch (why) {
      case NO_CREDENTIAL -> "no credential was sent";
      case NO_USER, USER_DISABLED -> "the user is disabled or gone";
      case NO_KEY -> "the API key is not known, or was revoked";
      case KEY_EXPIRED -> "the API key has expired";
      case TOKEN_REVOKED -> "the token was revoked";
      case ROLE -> "your role is not enough for this";
      case SCOPE -> "a key is outside the prefixes that you may reach";
      case OWNER -> "it belongs to somebody else";
      case ABOVE_OWN -> "its role, its scopes or its lifetime are above your own";
    };
  }
}
