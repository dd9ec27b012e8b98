package io.raftkv.adapters.raft.swap;

import java.util.Comparator;

/**
 * The end of a member's log in etcd. The greatest position in any majority has all committed
 * entries, as in an election of Raft.
 *
 * @param revision the database's revision if the log {@link #isNew}; otherwise 0
 */
public record EtcdPosition(long term, long index, long revision)
    implements Comparable<EtcdPosition> {

  private static final long FIRST_TERM = 1;

  private static final Comparator<EtcdPosition> ORDER =
      Comparator.comparingLong(EtcdPosition::term)
          .thenComparingLong(EtcdPosition::index)
          .thenComparingLong(EtcdPosition::revision);

  /** Drops the revision if the log decides, since a database lags behind its log. */
  public EtcdPosition {
    revision = term > FIRST_TERM ? 0 : revision;
  }

  /** Returns whether no leader has written to the log. All restored snapshots have the same log. */
  boolean isNew() {
    return term <= FIRST_TERM;
  }

  boolean isAfter(EtcdPosition other) {
    return compareTo(other) > 0;
  }

  @Override
  public int compareTo(EtcdPosition other) {
    return ORDER.compare(this, other);
  }

  /** Returns the position for messages. */
  public String describe() {
    return "entry " + index + " of term " + term;
  }

  String text() {
    return term + "," + index + "," + revision;
  }

  static EtcdPosition parse(String text) {
    String[] parts = text.split(",", -1);
    if (parts.length != 3) {
      throw new IllegalArgumentException("no position: " + text);
    }
    return new EtcdPosition(
        Long.parseLong(parts[0]), Long.parseLong(parts[1]), Long.parseLong(parts[2]));
  }
}
