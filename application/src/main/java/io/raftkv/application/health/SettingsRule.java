package io.raftkv.application.health;

import io.raftkv.application.api.admin.AlarmCode;
import io.raftkv.application.api.admin.Cluster.Member;
import io.raftkv.application.api.admin.NodeCondition;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * The rule that the members agree on their settings. One thread calls {@link #evaluate} every
 * {@link HealthEvaluator#PERIOD}.
 */
public final class SettingsRule {
  /**
   * The time for which the settings must stay as they are until a difference is no rolling change.
   */
  static final Duration SETTLED = Duration.ofMinutes(2);

  private static final int NAMED_MAX = 5;

  private final Alarms alarms;
  private final Function<Map<String, Map<String, String>>, List<SettingDifference>> comparison;

  /** The last condition of each member. One that does not answer still has its settings. */
  private final Map<String, NodeCondition> known = new TreeMap<>();

  private final StallTimer unchanged = new StallTimer(HealthEvaluator.PERIOD.multipliedBy(2));
  private long changes;
  private Map<String, Map<String, String>> compared = Map.of();
  private List<SettingDifference> differences = List.of();

  /**
   * Creates a rule that records its alarms in the list.
   *
   * @param comparison finds the differences among the settings of the members, by their names
   */
  public SettingsRule(
      Alarms alarms,
      Function<Map<String, Map<String, String>>, List<SettingDifference>> comparison) {
    this.alarms = alarms;
    this.comparison = comparison;
  }

  /**
   * Compares the members' last reports.
   *
   * @param fingerprints those of this node's secrets for tokens; empty if it checks no credentials
   */
  public void evaluate(List<String> fingerprints, List<Member> members, long nanoTime) {
    known.keySet().retainAll(members.stream().map(Member::id).toList());
    for (Member member : members) {
      if (member.condition() != null) {
        known.put(member.id(), member.condition());
      } else if (member.responds()) {
        known.remove(member.id()); // it has just started
      }
    }
    compareSecrets(fingerprints);
    Map<String, Map<String, String>> settings = new HashMap<>();
    known.forEach(
        (name, condition) -> {
          if (condition.settings() != null) {
            settings.put(name, condition.settings());
          }
        });
    if (!settings.equals(compared)) {
      compared = settings;
      changes++;
      differences = comparison.apply(settings);
    }
    boolean isRolling = unchanged.check(true, changes, nanoTime).compareTo(SETTLED) < 0;
    boolean isDue = !differences.isEmpty() && (!isRolling || alarms.has(AlarmCode.SETTINGS_DIFFER));
    alarms.set(AlarmCode.SETTINGS_DIFFER, isDue ? message() : null);
  }

  private String message() {
    int more = differences.size() - NAMED_MAX;
    return differences.stream()
            .limit(NAMED_MAX)
            .map(SettingDifference::text)
            .collect(Collectors.joining("; "))
        + (more > 0 ? "; " + more + " more settings differ" : "")
        + "; give all members the same, and restart those that you change";
  }

  /** No rolling change needs secrets that differ, so that alarm does not wait. */
  private void compareSecrets(List<String> mine) {
    List<String> others =
        known.entrySet().stream()
            .filter(member -> !secretsAgree(mine, member.getValue().secretFingerprints()))
            .map(Map.Entry::getKey)
            .toList();
    alarms.set(
        AlarmCode.JWT_SECRET_DIFFERS,
        others.isEmpty()
            ? null
            : "this node has another auth.jwt_secret than "
                + Quorum.names(others)
                + ", so users are logged out when they change the node; set the same on all nodes,"
                + " and restart those that you change");
  }

  /**
   * Returns whether two nodes accept each other's tokens. The first secret signs, and all verify,
   * so nodes agree while a secret is being replaced. A node without fingerprints agrees with every
   * other.
   */
  static boolean secretsAgree(List<String> mine, List<String> theirs) {
    return mine.isEmpty()
        || theirs.isEmpty()
        || (theirs.contains(mine.getFirst()) && mine.contains(theirs.getFirst()));
  }
}
