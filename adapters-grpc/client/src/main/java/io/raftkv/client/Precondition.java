package io.raftkv.client;

/** A condition that a key must meet for a write to be applied. Immutable. */
public sealed interface Precondition {
  /** The key does not exist. */
  record Absent() implements Precondition {}

  /** The key exists. */
  record Exists() implements Precondition {}

  /** The key has this version, which is at least 1. */
  record VersionIs(long version) implements Precondition {
    /** Refuses a version that no key can have. */
    public VersionIs {
      positive("version", version);
    }
  }

  /** The key was last written at this revision of the store, which is at least 1. */
  record ModRevisionIs(long revision) implements Precondition {
    /** Refuses a revision that no write can have. */
    public ModRevisionIs {
      positive("modRevision", revision);
    }
  }

  private static void positive(String name, long number) {
    if (number < 1) {
      throw new IllegalArgumentException(
          name
              + ": it is positive, not "
              + number
              + "; for a key that must not exist use absent()");
    }
  }

  /** Returns the condition that the key does not exist. */
  static Precondition absent() {
    return new Absent();
  }

  /** Returns the condition that the key exists. */
  static Precondition exists() {
    return new Exists();
  }

  /**
   * Returns the condition that the key has this version.
   *
   * @throws IllegalArgumentException if the version is not positive
   */
  static Precondition version(long version) {
    return new VersionIs(version);
  }

  /**
   * Returns the condition that the key was last written at this revision. Any later write breaks
   * the condition, even if the key was deleted and created again.
   *
   * @throws IllegalArgumentException if the revision is not positive
   */
  static Precondition modRevision(long revision) {
    return new ModRevisionIs(revision);
  }

  /** Returns the condition that the key has not changed since it was read. */
  static Precondition unchanged(Entry read) {
    return new ModRevisionIs(read.modRevision());
  }
}
