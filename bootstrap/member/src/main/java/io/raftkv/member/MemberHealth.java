package io.raftkv.member;

/**
 * The health of a member at one moment.
 *
 * @param code the reason for the state, for programs, such as {@code no_leader}; empty if the
 *     member is ready
 * @param message the same reason for people, with advice
 */
public record MemberHealth(State state, String code, String message) {
  static final MemberHealth READY = new MemberHealth(State.READY, "", "");
  static final MemberHealth CLOSED =
      new MemberHealth(State.CLOSED, "closed", "the member was closed");

  /** The states of a member. */
  public enum State {
    /** The member serves. */
    READY,
    /** The member cannot serve now, for example without a quorum. A restart would not help. */
    NOT_READY,
    /** The member has stopped itself. Only a restart of the process helps. */
    FAILED,
    /** The program has closed the member. */
    CLOSED
  }

  public boolean isReady() {
    return state == State.READY;
  }
}
