package io.raftkv.adapters.raft.log;

import org.jspecify.annotations.Nullable;

/**
 * Restricts the votes of a node whose log has lost its end, so that no leader is elected that lacks
 * entries which the node had acknowledged. The node votes only for a candidate whose log reaches
 * the lost end, as it would if it still had all entries. It does not stand for election itself.
 * Thread-safe.
 */
public final class VoteLimit {
  private volatile LogPosition required = LogPosition.NONE;

  /** Sets how far a candidate's log must reach; {@link LogPosition#NONE} removes the limit. */
  public void require(LogPosition end) {
    required = end;
  }

  /** Returns how far a candidate's log must reach; {@link LogPosition#NONE} without a limit. */
  public LogPosition required() {
    return required;
  }

  /** Returns whether there is a limit. */
  public boolean isSet() {
    return !required.equals(LogPosition.NONE);
  }

  /**
   * Returns whether it is unknown how far the log once reached, because the node's flush mark is a
   * copy or is damaged. The node's term may be an earlier one too, and confirms no leader.
   */
  public boolean isUnknown() {
    return required.isUnknown();
  }

  /** Returns why a candidate whose log ends there gets no vote, or null if it may get one. */
  public @Nullable String rejectionReason(LogPosition candidate) {
    LogPosition end = required;
    return candidate.isBefore(end)
        ? "this node's log has lost its end, and may have had more than a log up to " + candidate
        : null;
  }
}
