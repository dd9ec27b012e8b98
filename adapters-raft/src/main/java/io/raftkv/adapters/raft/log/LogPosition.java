package io.raftkv.adapters.raft.log;

/**
 * The position of the last entry of a log. Logs are compared as in Raft: a later term wins, and
 * within one term the longer log.
 *
 * @param term the term of the entry; 0 in a log without entries
 * @param index the index of the entry; -1 in a log without entries
 */
public record LogPosition(long term, long index) implements Comparable<LogPosition> {
  /** The position of a log without entries. */
  public static final LogPosition NONE = new LogPosition(0, -1);

  /** A position that no log reaches. It stands for an unknown end. */
  public static final LogPosition UNKNOWN = new LogPosition(Long.MAX_VALUE, Long.MAX_VALUE);

  /** Returns whether this position stands for an unknown end. */
  public boolean isUnknown() {
    return equals(UNKNOWN);
  }

  @Override
  public int compareTo(LogPosition other) {
    return term == other.term ? Long.compare(index, other.index) : Long.compare(term, other.term);
  }

  /** Returns whether a log that ends here has less than a log that ends at the other position. */
  public boolean isBefore(LogPosition other) {
    return compareTo(other) < 0;
  }

  /** Returns the later of the two positions. */
  public LogPosition orLater(LogPosition other) {
    return isBefore(other) ? other : this;
  }

  @Override
  public String toString() {
    return "entry " + index + " of term " + term;
  }
}
