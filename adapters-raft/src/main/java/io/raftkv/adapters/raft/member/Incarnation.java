package io.raftkv.adapters.raft.member;

import java.util.UUID;

/**
 * The identity of a node's data. A node that comes back under its old name with another incarnation
 * has lost the data that it had promised to keep.
 *
 * @param id drawn with the data folder
 * @param admitted the log entry that named the members when a leader admitted this incarnation; -1
 *     for an initial member of the cluster. Of two incarnations of one node, the one with the later
 *     entry counts.
 */
public record Incarnation(UUID id, long admitted) {
  private static final char AT = '@';

  /** Creates the incarnation of an initial member, which no leader had to admit. */
  public static Incarnation initial(UUID id) {
    return new Incarnation(id, -1);
  }

  /** Returns this incarnation as admitted by a leader. */
  public Incarnation admittedAt(long index) {
    return new Incarnation(id, index);
  }

  /** Returns whether a leader had to admit the node. Such a node did not create the cluster. */
  public boolean wasAdmitted() {
    return admitted >= 0;
  }

  /** Returns whether a leader admitted this incarnation later than the other one. */
  public boolean supersedes(Incarnation other) {
    return admitted > other.admitted;
  }

  /**
   * Parses the result of {@link #toString}.
   *
   * @throws IllegalArgumentException if the text is anything else
   */
  static Incarnation of(String text) {
    int at = text.indexOf(AT);
    return at < 0
        ? initial(UUID.fromString(text))
        : new Incarnation(
            UUID.fromString(text.substring(0, at)), Long.parseLong(text.substring(at + 1)));
  }

  @Override
  public String toString() {
    return admitted < 0 ? id.toString() : id.toString() + AT + admitted;
  }
}
