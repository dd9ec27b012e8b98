package io.raftkv.adapters.raft.rpc;

import java.util.function.Consumer;
import org.apache.ratis.server.storage.RaftStorageMetadata;
import org.jspecify.annotations.Nullable;

/**
 * Checks a replica's votes and accepted appends against Raft's rules, before their responses leave
 * the node. After a broken rule, each check throws {@link IllegalStateException}.
 *
 * <p>It judges only what this replica has done since it was opened, and never a request that the
 * replica has refused. So a folder that was restored, wiped or cut short cannot stop a correct
 * node. Peers can only by leading in the same term. Thread-safe.
 */
final class SafetyCheck {
  private final Consumer<String> stop;
  private long votedTerm = -1;
  private @Nullable String candidate;
  private long leaderTerm = -1;
  private @Nullable String leader;
  private @Nullable String violation;

  /** Creates a check that tells {@code stop} of the first broken rule. */
  SafetyCheck(Consumer<String> stop) {
    this.stop = stop;
  }

  /** Returns the term of the last vote for another node; -1 if there was none. */
  synchronized long votedTerm() {
    return votedTerm;
  }

  /**
   * Checks a vote. Votes must be checked in the order in which they were granted.
   *
   * @param stored the content of the vote file, which may be of a later term by now
   */
  synchronized void voted(long term, String votedFor, RaftStorageMetadata stored) {
    if (term < votedTerm || (term == votedTerm && !votedFor.equals(candidate))) {
      report("voted for " + in(votedFor, term) + " after its vote for " + in(candidate, votedTerm));
    }
    if (stored.getTerm() < term
        || (stored.getTerm() == term && !votedFor.equals(stored.getVotedFor().toString()))) {
      report("voted for " + in(votedFor, term) + " without storing the vote");
    }
    throwIfBroken();
    votedTerm = term;
    candidate = votedFor;
  }

  /**
   * Checks an accepted append. Appends may be checked in any order.
   *
   * @param votedBefore the {@link #votedTerm} when the entries were in the log
   */
  synchronized void accepted(long term, String from, long votedBefore) {
    if (term < votedBefore) {
      report("accepted an append of " + in(from, term) + " after its vote in term " + votedBefore);
    }
    if (term == leaderTerm && !from.equals(leader)) {
      report("followed both " + leader + " and " + in(from, term));
    }
    throwIfBroken();
    if (term > leaderTerm) {
      leaderTerm = term;
      leader = from;
    }
  }

  private static String in(@Nullable String node, long term) {
    return node + " in term " + term;
  }

  private void report(String action) {
    if (violation == null) {
      violation = "it has broken a rule of Raft: it " + action;
      stop.accept(violation);
    }
  }

  private void throwIfBroken() {
    if (violation != null) {
      throw new IllegalStateException(violation);
    }
  }
}
