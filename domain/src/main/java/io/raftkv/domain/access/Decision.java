package io.raftkv.domain.access;

/** The authorization decision of {@link AccessPolicy}: allowed or denied. */
public sealed interface Decision {
  /** The action is allowed. */
  Decision ALLOWED = new Allowed();

  /** The action is allowed. */
  record Allowed() implements Decision {}

  /** The action is denied for this reason. */
  record Denied(Denial why) implements Decision {}
}
