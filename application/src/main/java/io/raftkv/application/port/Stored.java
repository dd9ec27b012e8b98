package io.raftkv.application.port;

/**
 * A part of a node's directories, as a reader has found it. Damage is a case of its own, so that no
 * decision mistakes it for absence.
 */
public sealed interface Stored<T> {
  /** The part is known not to exist. */
  record Absent<T>() implements Stored<T> {}

  /** The part was read. */
  record Valid<T>(T content) implements Stored<T> {}

  /**
   * The part may exist, but its content is unknown.
   *
   * @param why a message for users that names the file and the cause
   */
  record Damaged<T>(String why) implements Stored<T> {}
}
