package io.raftkv.adapters.raft.group;

import io.raftkv.application.api.admin.Cluster.Cause;
import io.raftkv.application.api.admin.Cluster.Election;
import java.util.ArrayDeque;
import java.util.List;

/** The last hundred leaders that this node has seen since its start. Thread-safe. */
public final class ElectionHistory {
  private static final int KEPT = 100;

  // All guarded by this.
  private final ArrayDeque<Election> elections = new ArrayDeque<>();
  private String expectedLeader = "";
  private Cause expectedCause = Cause.ELECTION;
  private int changes;
  private long sinceNanos = System.nanoTime();

  /**
   * Records that the node leads.
   *
   * @return whether this is news; Ratis repeats a leader in the same term if this node had not
   *     heard from it for a while
   */
  public synchronized boolean recordLeader(String leaderId, long term) {
    Election last = elections.peekLast();
    if (last != null && last.newLeaderId().equals(leaderId) && last.term() == term) {
      return false;
    }
    String before = last == null ? null : last.newLeaderId();
    Cause cause = expectedLeader.equals(leaderId) ? expectedCause : Cause.ELECTION;
    expectedLeader = "";
    elections.add(new Election(System.currentTimeMillis(), before, leaderId, term, cause));
    if (elections.size() > KEPT) {
      elections.remove();
    }
    changes++;
    sinceNanos = System.nanoTime();
    return true;
  }

  /**
   * Records why a node leads. This node may hear of the new leader before this call or after it.
   *
   * @param termBefore the term before the change
   */
  public synchronized void explainLeader(String leaderId, long termBefore, Cause cause) {
    Election last = elections.peekLast();
    if (last == null || !last.newLeaderId().equals(leaderId)) {
      expectedLeader = leaderId;
      expectedCause = cause;
    } else if (last.term() > termBefore) { // otherwise the node had led before
      elections.removeLast();
      elections.add(
          new Election(last.atMillis(), last.oldLeaderId(), leaderId, last.term(), cause));
    }
  }

  /** Returns the recorded elections, the newest last. */
  public synchronized List<Election> all() {
    return List.copyOf(elections);
  }

  /** Returns the number of elections, including those that are no longer recorded. */
  public synchronized int changes() {
    return changes;
  }

  /** Returns for how many milliseconds the last leader has led; 0 before the first election. */
  public synchronized long leaderMillis() {
    return elections.isEmpty() ? 0 : (System.nanoTime() - sinceNanos) / 1_000_000;
  }
}
