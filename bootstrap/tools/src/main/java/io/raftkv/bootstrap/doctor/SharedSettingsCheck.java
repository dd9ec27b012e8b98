package io.raftkv.bootstrap.doctor;

import io.raftkv.application.health.SettingDifference;
import io.raftkv.bootstrap.config.Configuration;
import io.raftkv.bootstrap.config.Settings;
import io.raftkv.bootstrap.config.SharedSettings;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The check that this configuration and the running members agree on the shared settings. */
final class SharedSettingsCheck implements Check {
  private static final String SUBJECT = "other members";

  private final Configuration configuration;
  private final RunningNodes runningNodes;

  SharedSettingsCheck(Configuration configuration, RunningNodes runningNodes) {
    this.configuration = configuration;
    this.runningNodes = runningNodes;
  }

  @Override
  public List<Finding> check() {
    String own = configuration.value(Settings.NODE_ID);
    Map<String, Map<String, String>> members = new TreeMap<>(runningNodes.settings());
    members.put(own, SharedSettings.of(configuration, _ -> "")); // the next start counts
    if (members.size() == 1) {
      return List.of(
          runningNodes.others().isEmpty()
              ? Finding.ok(SUBJECT, "not checked: no other member runs, or tells its settings")
              : Finding.warn(
                  SUBJECT,
                  "not checked: the running members do not tell their settings",
                  "wait until the cluster serves, and set auth.admin_key to an admin's API key, at a standby one of the primary"));
    }
    List<SettingDifference> differences = SharedSettings.differences(members);
    members.remove(own);
    return differences.isEmpty()
        ? List.of(
            Finding.ok(
                SUBJECT,
                "the settings agree with those of "
                    + String.join(", ", members.keySet())
                    + "; secrets are not checked, since only running nodes compare them"))
        : differences.stream()
            .map(
                one ->
                    Finding.warn(
                        SUBJECT,
                        one.text(),
                        "give all members the same, unless you are just changing it"))
            .toList();
  }
}
