package io.raftkv.application.problem;

import io.raftkv.application.api.admin.Cluster.ChangeReply;
import io.raftkv.application.problem.Problem.Kind;

/** Maps failed changes of the cluster to {@link Problem}s. */
public final class ClusterProblems {
  private ClusterProblems() {}

  /**
   * Returns the problem of a change that was not made, or whose outcome is unknown.
   *
   * @throws IllegalArgumentException if the change was made
   */
  public static Problem of(ChangeReply reply) {
    return switch (reply) {
      case ChangeReply.Done _ -> throw new IllegalArgumentException("the change was made");
      case ChangeReply.NotMember notMember ->
          new Problem(
              Kind.NOT_FOUND,
              "not_a_member",
              notMember.nodeId()
                  + " is not a member of this cluster; its members are "
                  + String.join(", ", notMember.members()));
      case ChangeReply.Refused(String code, String reason) ->
          new Problem(Kind.CONFLICT, code, reason);
      case ChangeReply.Unavailable(var why) -> Problems.of(why);
      case ChangeReply.Unknown(String reason) ->
          new Problem(
              Kind.OUTCOME_UNKNOWN,
              "outcome_unknown",
              "the change may or may not have been made: " + reason,
              Remedy.LIST_MEMBERS);
    };
  }
}
