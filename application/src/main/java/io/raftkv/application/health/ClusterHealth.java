package io.raftkv.application.health;

import io.raftkv.application.api.admin.Alarm;
import io.raftkv.application.api.admin.AlarmCode;
import io.raftkv.application.api.admin.Cluster.Member;
import io.raftkv.application.api.admin.Leadership;
import io.raftkv.application.api.admin.NodeCondition;
import io.raftkv.application.api.admin.NodeStatus;
import io.raftkv.application.api.admin.Standby;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The health of a cluster as one node sees it, for people and scripts alike. The advice is that of
 * the node's readiness and of the members' alarms.
 *
 * @param problems all that keeps the cluster from being healthy, the gravest first
 */
public record ClusterHealth(State state, List<Problem> problems) {
  /** The number of missing entries above which a member is behind. */
  private static final long LAG_MAX = 1_000;

  /** The reasons of a member that takes no new clients, but stores entries. */
  private static final Set<String> STORING =
      Set.of("recovering", "catching_up", "shutting_down", "draining");

  /** The health in one word. */
  public enum State {
    HEALTHY,
    /** Something needs care. */
    DEGRADED,
    /** Writes through this node fail or wait, at least for some keys. */
    FAILING
  }

  /**
   * One problem.
   *
   * @param code the code of an alarm, or of a reason not to be ready
   */
  public record Problem(String code, String message) {}

  /**
   * Judges a cluster.
   *
   * @param notReady why this node is not ready; null if it is
   * @param members the members, as they have just answered
   */
  public static ClusterHealth of(
      Leadership leadership,
      NodeStatus.@Nullable NotReady notReady,
      Standby.Status site,
      List<Member> members) {
    List<Problem> problems = new ArrayList<>();
    boolean isAlone = leadership.role().equals(Leadership.STANDALONE);
    if (notReady != null) {
      problems.add(
          new Problem(
              notReady.code(),
              (isAlone ? "" : "this node, " + leadership.nodeId() + ", takes no traffic: ")
                  + notReady.message()));
      if (notReady.code().equals("removed")) { // it knows nothing about the others any more
        return new ClusterHealth(State.FAILING, problems);
      }
    } else if (!isAlone && leadership.leaderId() == null) {
      problems.add(new Problem(AlarmCode.NO_LEADER.code(), Quorum.of(members).text()));
    }
    boolean isFailing = !problems.isEmpty();
    if (!Set.of("primary", "following").contains(site.role())) {
      problems.add(
          new Problem(
              "site_" + site.role(),
              "this site's role is " + site.role() + "; see kvcli standby status"));
    } else if (site.problem() != null
        || (site.lag() != null && site.lag().compareTo(Standby.LAG_MAX) >= 0)) {
      // The alarm comes only after some seconds, but a check must not pass until then.
      problems.add(
          new Problem(
              AlarmCode.STANDBY_STALLED.code(),
              "the standby does not keep up with its primary; see kvcli standby status at this site's leader"));
    }
    for (Member member : members) {
      Problem problem = problemOf(member);
      if (problem != null && (notReady == null || !member.id().equals(leadership.nodeId()))) {
        problems.add(problem);
      }
    }
    long voters = members.stream().filter(Member::voter).count();
    long storing = members.stream().filter(Member::voter).filter(ClusterHealth::stores).count();
    long spare = storing - (voters / 2 + 1);
    if (!isFailing && storing < voters) {
      problems.add(new Problem("voters_missing", reserve(spare)));
    }
    problems.addAll(alarmsOf(members, isAlone, isFailing));
    if (isFailing || spare < 0 || problems.stream().anyMatch(ClusterHealth::stopsWrites)) {
      return new ClusterHealth(State.FAILING, problems);
    }
    return new ClusterHealth(problems.isEmpty() ? State.HEALTHY : State.DEGRADED, problems);
  }

  private static boolean stores(Member member) {
    return member.responds()
        && (member.unavailableReason() == null || STORING.contains(member.unavailableReason()));
  }

  private static boolean stopsWrites(Problem problem) {
    return problem.code().equals(AlarmCode.STORE_FULL.code())
        || problem.code().equals(AlarmCode.GROUP_STALLED.code());
  }

  private static String reserve(long spare) {
    if (spare < 0) {
      return "writes wait until a majority of the voters can store them";
    }
    return spare == 0
        ? "writes go on, but not if one more node fails"
        : "writes go on, and would if " + spare + " more failed";
  }

  private static @Nullable Problem problemOf(Member member) {
    String reason = member.unavailableReason();
    String name = "the node " + member.id();
    if (!member.responds()) {
      return new Problem(
          AlarmCode.MEMBER_SILENT.code(),
          name + " does not answer" + (reason == null ? "" : " as a member (" + reason + ")"));
    }
    if (reason != null) {
      return new Problem(reason, name + " does not serve (" + reason + "); its /ready says why");
    }
    if (member.condition() == null) {
      return new Problem("recovering", name + " has not reported its alarms yet");
    }
    return member.lag() > LAG_MAX
        ? new Problem("catching_up", name + " is " + member.lag() + " entries behind")
        : null;
  }

  /** Returns each alarm once, with the members that raise it. */
  private static List<Problem> alarmsOf(List<Member> members, boolean isAlone, boolean isFailing) {
    Map<Problem, List<String>> raisers = new LinkedHashMap<>();
    for (Member member : members) {
      NodeCondition condition = member.condition();
      for (Alarm alarm : condition == null ? List.<Alarm>of() : condition.alarms()) {
        if (!isFailing || !alarm.code().equals(AlarmCode.NO_LEADER.code())) { // said already
          raisers
              .computeIfAbsent(new Problem(alarm.code(), alarm.message()), _ -> new ArrayList<>())
              .add(member.id());
        }
      }
    }
    List<Problem> problems = new ArrayList<>();
    raisers.forEach(
        (alarm, names) ->
            problems.add(
                isAlone
                    ? alarm
                    : new Problem(
                        alarm.code(), "at " + Quorum.names(names) + ": " + alarm.message())));
    return problems;
  }
}
