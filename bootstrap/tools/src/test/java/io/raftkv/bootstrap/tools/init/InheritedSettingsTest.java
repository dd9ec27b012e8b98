package io.raftkv.bootstrap.tools.init;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Map;
import org.junit.jupiter.api.Test;

final class InheritedSettingsTest {
  @Test
  void eachSettingGoesIntoItsSectionAndSecretsAreLeftToTheOperator() {
    InheritedSettings inherited =
        InheritedSettings.of(
            Map.of(
                "n1",
                Map.of(
                    "auth.enabled", "true",
                    "auth.jwt_secret", "(hidden)",
                    "auth.token_expiry", "2h",
                    "backup.to", "/mnt/ann's",
                    "standby.api_key", "(hidden)")));

    assertEquals(
        "#\nauth:\n  token_expiry: '2h'\n  enabled: true\nbackup:\n  to: '/mnt/ann''s'\n",
        inherited.addTo("#\nauth:\n  enabled: true\n"));
    assertEquals(3, inherited.notes().size());
    assertTrue(inherited.notes().get(1).startsWith("Add standby.api_key yourself"));
    assertTrue(inherited.notes().get(2).startsWith("auth.jwt_secret and raft.cluster_token"));
  }

  @Test
  void theFilesForAnotherSiteWithTlsAreNamed() {
    var inherited = InheritedSettings.of(Map.of("n1", Map.of("standby.peer", "https://east:8080")));
    assertTrue(inherited.notes().get(1).startsWith("Add standby.ca_file"), inherited::toString);
  }
}
