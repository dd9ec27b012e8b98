package io.raftkv.bootstrap.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Map;
import org.junit.jupiter.api.Test;

final class EncryptionSettingsTest {
  private static ConfigOutcome load(String... flags) {
    return ConfigSource.load(flags, Map.of(), false, "1.2.3");
  }

  private static boolean encrypts(String... flags) {
    return EncryptionSettings.isEnabled(
        assertInstanceOf(ConfigOutcome.Run.class, load(flags)).configuration());
  }

  private static String refusal(String... flags) {
    return assertInstanceOf(ConfigOutcome.Refused.class, load(flags)).line();
  }

  @Test
  void aKeyAloneSwitchesEncryptionOn() {
    assertFalse(encrypts());
    assertTrue(encrypts("--encryption.key=file:keys"));
    assertTrue(encrypts("--encryption.key=file:keys", "--encryption.enabled=true"));
    assertFalse(encrypts("--encryption.key=file:keys", "--encryption.enabled=false"));
  }

  @Test
  void requiredEncryptionNeedsAKey() {
    assertEquals(
        "--encryption.enabled: encryption.enabled: there is no master key; set encryption.key as"
            + " well",
        refusal("--encryption.enabled=true").replaceFirst("^flag ", ""));
  }

  @Test
  void aKeyGivenInPlaceOfItsSourceIsNotRepeated() {
    String secret = "ab".repeat(32);
    String line = refusal("--encryption.key=" + secret);
    assertTrue(line.contains("file:"), line);
    assertFalse(line.contains(secret), line);
  }
}
