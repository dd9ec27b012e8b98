package io.raftkv.domain.command;

import java.util.List;

/** A condition that a key must meet for a command to change it. */
public sealed interface Precondition {
  /** A condition that always holds. */
  Precondition NONE = new None();

  /** A condition that always holds. */
  record None() implements Precondition {}

  /** The key exists. */
  record Exists() implements Precondition {}

  /** The key does not exist. */
  record Absent() implements Precondition {}

  /**
   * The key exists and has this version.
   *
   * @param version at least 1; use {@link Absent} to require that the key does not exist
   */
  record VersionIs(long version) implements Precondition {}

  /**
   * The key's last write has one of these revisions. Revisions are never reused, so this condition
   * has no ABA problem.
   */
  record RevisionIn(List<Long> revisions) implements Precondition {
    public RevisionIn {
      revisions = List.copyOf(revisions);
    }
  }
}
