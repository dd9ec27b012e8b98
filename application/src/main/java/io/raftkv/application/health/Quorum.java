package io.raftkv.application.health;

import io.raftkv.application.api.admin.Cluster.Member;
import io.raftkv.application.api.admin.Leadership;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The members of a cluster, divided into those that respond and those that do not.
 *
 * @param responding the names of those that do, with this node
 * @param silent the names of those that do not
 * @param leader the member that says that it leads; null if there is none
 * @param hung the names of those that respond, but say that their disk hangs
 */
public record Quorum(
    List<String> responding, List<String> silent, @Nullable String leader, List<String> hung) {
  /** Sorts the voters among the members. */
  public static Quorum of(List<Member> all) {
    List<Member> members = all.stream().filter(Member::voter).toList();
    return new Quorum(
        members.stream().filter(Member::responds).map(Member::id).toList(),
        members.stream().filter(member -> !member.responds()).map(Member::id).toList(),
        members.stream()
            .filter(member -> member.state().equals(Leadership.LEADER))
            .map(Member::id)
            .findFirst()
            .orElse(null),
        members.stream()
            .filter(member -> HealthStatus.DISK_STALLED.equals(member.unavailableReason()))
            .map(Member::id)
            .toList());
  }

  /** Returns whether enough members answer to elect a leader. */
  boolean isMajority() {
    return responding.size() >= needed();
  }

  private int needed() {
    return (responding.size() + silent.size()) / 2 + 1;
  }

  /** Returns a text that says which members answer and which do not, and what to do. */
  public String text() {
    if (responding.isEmpty() && silent.isEmpty()) {
      return "this node does not know the members yet";
    }
    if (isMajority() && responding.size() - hung.size() < needed()) {
      return "an election needs the vote of "
          + names(hung)
          + ", where the disk hangs"
          + (silent.isEmpty() ? "" : ", or of " + names(silent) + ", which cannot be reached");
    }
    if (leader != null) {
      return leader + " has said that it leads, but this node does not follow it yet";
    }
    if (silent.isEmpty()) {
      return "all members answer, so an election should end within seconds";
    }
    String who = names(silent) + (silent.size() == 1 ? " does not answer" : " do not answer");
    String others = names(responding) + (responding.size() == 1 ? " answers" : " answer");
    return isMajority()
        ? who
            + ", but "
            + others
            + ", so an election should end within seconds; if not, their logs say why"
        : who
            + "; "
            + needed()
            + " of "
            + (responding.size() + silent.size())
            + " members are needed"
            + (responding.isEmpty() ? "" : ", and only " + others)
            + "; start the others, or repair the network to them";
  }

  /** Returns the names as part of a sentence, such as {@code n1, n2 and n3}. */
  static String names(List<String> names) {
    int last = names.size() - 1;
    return last < 1
        ? String.join("", names)
        : String.join(", ", names.subList(0, last)) + " and " + names.get(last);
  }
}
