package io.raftkv.bootstrap.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.raftkv.application.health.SettingDifference;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class SharedSettingsTest {
  private static Map<String, String> report(String... flags) {
    ConfigOutcome.Run run = (ConfigOutcome.Run) ConfigSource.load(flags, Map.of(), false, "1");
    return SharedSettings.of(run.configuration(), secret -> Integer.toString(secret.length()));
  }

  private static List<String> differences(Map<String, String> one, Map<String, String> other) {
    return SharedSettings.differences(Map.of("n1", one, "n2", other)).stream()
        .map(SettingDifference::text)
        .toList();
  }

  @Test
  void equalValuesAgreeHoweverTheyAreWritten() {
    assertEquals(
        List.of(),
        differences(
            report("--auth.token-expiry=60m", "--backup.to=/b", "--cache.enabled=false"),
            report("--backup.to=/b/", "--shards.replicas=3", "--tls.peer-enabled=false")));
  }

  @Test
  void aDifferenceNamesTheSettingTheValuesAndTheNodes() {
    assertEquals(
        List.of("backup.to is /b at n1, but not set at n2"),
        differences(report("--backup.to=/b"), report()));
  }

  @Test
  void eachNodeMayHaveItsOwnMasterKeyButNoneMayLackOne() {
    Map<String, String> encrypted = report("--encryption.key=file:/a");
    assertEquals(List.of(), differences(encrypted, report("--encryption.key=file:/b")));
    assertEquals(
        List.of("encryption.key is set at n1, but not set at n2"),
        differences(encrypted, report("--encryption.key=file:/a", "--encryption.enabled=false")));
  }

  @Test
  void secretsAreComparedOnlyByTheirFingerprints() {
    Map<String, String> one =
        report("--raft.cluster-token=the-token-of-one-cluster-with-32-letters");
    Map<String, String> other =
        report("--raft.cluster-token=the-token-of-another-cluster-with-more-letters");
    assertFalse(one.toString().contains("the-token"));
    assertEquals(
        List.of("raft.cluster_token is secret 1 at n1, but secret 2 at n2"),
        differences(one, other));
    assertEquals(List.of(), differences(one, Map.of("raft.cluster_token", SharedSettings.HIDDEN)));
  }

  @Test
  void aSettingOfALaterVersionIsNoDifference() {
    assertEquals(List.of(), differences(Map.of("later.setting", "1"), Map.of()));
  }

  @Test
  void aNewNodeGetsWhatMostMembersHave() {
    Map<String, String> usual = report("--backup.to=/b");
    assertEquals(
        Map.of("backup.to", "/b"),
        SharedSettings.ofMost(
            Map.of("n1", usual, "n2", usual, "n3", report("--shards.replicas=5"))));
  }
}
