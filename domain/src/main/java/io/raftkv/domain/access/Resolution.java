package io.raftkv.domain.access;

/** The result of authenticating a credential against the {@link AuthState}. */
public sealed interface Resolution {
  /** The credential is valid. */
  record Known(Principal principal) implements Resolution {}

  /** The credential is not valid, for this reason. */
  record Rejected(Denial why) implements Resolution {}
}
