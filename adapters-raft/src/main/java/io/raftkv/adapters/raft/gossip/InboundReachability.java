package io.raftkv.adapters.raft.gossip;

import io.raftkv.adapters.raft.replica.ReplicaInfo;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Detects a one-way partition, in which the followers cannot call the leader. Raft needs only the
 * leader's own connections, but followers pass writes and reads on over theirs. Each node asks each
 * other one for a report every second. So a follower that responds but sends no requests cannot
 * reach the leader.
 *
 * <p>It counts checks instead of time, so that a pause of this process is not taken for silence.
 * One thread calls {@link #mustYield} every second; any thread may call the other methods.
 */
public final class InboundReachability {
  /** The number of checks in a row after which the calls count as failing. */
  static final int CHECKS = 5;

  /** The number of checks between two attempts to transfer the leadership. */
  static final int CHECKS_BETWEEN_ATTEMPTS = 15;

  private final Set<String> answered = ConcurrentHashMap.newKeySet(); // since the last check
  private final Set<String> called = ConcurrentHashMap.newKeySet(); // since the last check

  /** The number of checks since each member's last call in which it has answered. */
  private final Map<String, Integer> answersWithoutCall = new HashMap<>();

  /** The members that had answered at the last check, and whose own call was not overdue. */
  private final List<String> mutual = new ArrayList<>();

  private final Set<String> unheard = ConcurrentHashMap.newKeySet();

  private int checksUntilAttempt;
  private @Nullable String leader;
  private volatile int checksWithoutLeadersAnswer;

  /** Notes that the node has answered a call of this one. */
  void answered(String nodeId) {
    answered.add(nodeId);
  }

  /** Notes that the node has called this one. */
  void called(String nodeId) {
    called.add(nodeId);
  }

  /** Returns whether calls to and from the member get through. For the thread that checks. */
  boolean isMutual(String member) {
    return mutual.contains(member);
  }

  /** Lets the last answers count for the next check, too. For the thread that checks. */
  void skipRound() {
    answered.addAll(mutual);
  }

  /** Returns whether the member has answered in two checks since its last call. */
  public boolean isUnheard(String member) {
    return unheard.contains(member);
  }

  /** Returns whether this node follows a leader that does not answer its calls. */
  public boolean cannotCallLeader() {
    return checksWithoutLeadersAnswer >= CHECKS;
  }

  /**
   * Checks the calls since the last check. Returns whether this node leads and is to hand over now.
   * That takes a majority that cannot call it, since the next leader does not get this node's vote.
   *
   * @param info what the replica knows; null if there is none
   */
  public boolean mustYield(@Nullable ReplicaInfo info) {
    Set<String> members = info == null ? Set.of() : info.members().addresses().keySet();
    String followed = info == null || info.leads() ? null : info.leaderId();
    boolean isSilent = followed != null && followed.equals(leader) && !answered.contains(followed);
    checksWithoutLeadersAnswer = isSilent ? Math.min(checksWithoutLeadersAnswer, CHECKS) + 1 : 0;
    leader = followed;

    answersWithoutCall.keySet().retainAll(members);
    mutual.clear();
    int unable = 0;
    for (String member : members) {
      boolean hasAnswered = answered.remove(member);
      if (called.remove(member)) {
        answersWithoutCall.remove(member);
      } else if (hasAnswered && answersWithoutCall.merge(member, 1, Integer::sum) >= CHECKS) {
        unable++;
      }
      if (answersWithoutCall.getOrDefault(member, 0) >= 2) {
        unheard.add(member);
      } else {
        unheard.remove(member);
      }
      if (hasAnswered && answersWithoutCall.getOrDefault(member, 0) < CHECKS - 1) {
        mutual.add(member);
      }
    }
    answered.retainAll(members);
    called.retainAll(members);
    unheard.retainAll(members);

    checksUntilAttempt = Math.max(0, checksUntilAttempt - 1);
    if (info == null || !info.leads() || unable <= members.size() / 2 || checksUntilAttempt > 0) {
      return false;
    }
    checksUntilAttempt = CHECKS_BETWEEN_ATTEMPTS;
    return true;
  }
}
