package io.raftkv.application.health;

import io.raftkv.application.api.admin.Alarm;
import io.raftkv.application.api.admin.AlarmCode;
import io.raftkv.application.api.admin.Cluster.Member;
import io.raftkv.application.api.admin.Leadership;
import io.raftkv.application.api.admin.NodeCondition;
import io.raftkv.domain.OldestRelease;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The members of a cluster, divided into those that respond and those that do not.
 *
 * @param responding the names of those that do, with this node
 * @param silent the names of those that do not
 * @param foreign those of the silent at whose addresses a node of another cluster answers
 * @param outdated those of the silent whose release is too old for this node
 * @param emptied those of the silent at whose addresses a node without data answers
 * @param leader the member that says that it leads; null if there is none
 * @param unable those that respond but cannot vote, each with the cause
 */
public record Quorum(
    List<String> responding,
    List<String> silent,
    List<String> foreign,
    List<String> outdated,
    List<String> emptied,
    @Nullable String leader,
    Map<String, String> unable) {
  /** Sorts the voters among the members. */
  public static Quorum of(List<Member> all) {
    List<Member> members = all.stream().filter(Member::voter).toList();
    Map<String, String> unable = new TreeMap<>();
    for (Member member : members) {
      String cause = member.responds() ? inability(member) : null;
      if (cause != null) {
        unable.put(member.id(), cause);
      }
    }
    return new Quorum(
        members.stream().filter(Member::responds).map(Member::id).toList(),
        members.stream().filter(member -> !member.responds()).map(Member::id).toList(),
        members.stream().filter(Quorum::isForeign).map(Member::id).toList(),
        members.stream().filter(Quorum::isOutdated).map(Member::id).toList(),
        members.stream().filter(Quorum::isEmptied).map(Member::id).toList(),
        members.stream()
            .filter(member -> member.state().equals(Leadership.LEADER))
            .map(Member::id)
            .findFirst()
            .orElse(null),
        unable);
  }

  static boolean isForeign(Member member) {
    return Member.OTHER_CLUSTER.equals(member.unavailableReason());
  }

  static boolean isEmptied(Member member) {
    return Member.LOST_DATA.equals(member.unavailableReason());
  }

  /** Returns a text that says that these members have lost their data, and what to do. */
  static String emptiedText(List<String> emptied, boolean hasQuorum) {
    return names(emptied)
        + (emptied.size() == 1
            ? " runs, but has lost its data; "
            : " run, but have lost their data; ")
        + (hasQuorum
            ? "such a node's log says why it has not joined again"
            : "joining again needs a majority with data, so bring the disks back, or see raftkv recover");
  }

  static boolean isOutdated(Member member) {
    return !member.responds() && Member.OUTDATED.equals(member.unavailableReason());
  }

  /** Returns a text that says that these members are too old, and what to do. */
  static String outdatedText(List<String> outdated) {
    return "%s had a release before %s when last heard of; %s"
        .formatted(names(outdated), OldestRelease.VERSION, OldestRelease.ADVICE);
  }

  /** Returns a text that says that these members are in another cluster, and what to check. */
  static String foreignText(List<String> foreign) {
    return names(foreign)
        + (foreign.size() == 1 ? " answers, but belongs" : " answer, but belong")
        + " to another cluster; all nodes need the same raft.initial_cluster at their first start,"
        + " and data of one cluster; this node's log has the details";
  }

  private static @Nullable String inability(Member member) {
    NodeCondition condition = member.condition();
    if (condition != null
        && condition.alarms().stream()
            .map(Alarm::code)
            .anyMatch(AlarmCode.VOTE_WITHHELD.code()::equals)) {
      return "the log is a copy or has lost its end (its /ready says what to do)";
    }
    return switch (Objects.requireNonNullElse(member.unavailableReason(), "")) {
      case HealthStatus.DISK_STALLED -> "the disk hangs";
      case "disk_full" -> "the disk is full";
      case "log_stalled", "log_failed" -> "the log cannot be written";
      case "diverged", "outdated", "removed" -> "the node is " + member.unavailableReason();
      default -> null;
    };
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
    if (isMajority() && responding.size() - unable.size() < needed()) {
      Map<String, List<String>> byCause = new TreeMap<>();
      unable.forEach(
          (name, cause) -> byCause.computeIfAbsent(cause, _ -> new ArrayList<>()).add(name));
      return "an election needs the vote of "
          + byCause.entrySet().stream()
              .map(cause -> names(cause.getValue()) + ", where " + cause.getKey())
              .collect(Collectors.joining(", or of "))
          + (silent.isEmpty() ? "" : ", or of " + names(silent) + ", which cannot be reached");
    }
    if (leader != null) {
      return leader + " has said that it leads, but this node does not follow it yet";
    }
    if (silent.isEmpty()) {
      return "all members answer, so an election should end within seconds";
    }
    if (!foreign.isEmpty() && !isMajority()) {
      return foreignText(foreign);
    }
    if (emptied.containsAll(silent) && !isMajority()) {
      return emptiedText(emptied, false);
    }
    if (!outdated.isEmpty() && !isMajority()) {
      return outdatedText(outdated);
    }
    List<String> away =
        isMajority() ? silent : silent.stream().filter(name -> !emptied.contains(name)).toList();
    String who = names(away) + (away.size() == 1 ? " does not answer" : " do not answer");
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
