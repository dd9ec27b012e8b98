package io.raftkv.bootstrap.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.adapters.backup.BackupLocation;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class BackupSettingsTest {
  private static final String PUBLIC =
      "age1s7n9685dwqnc39e2u9r807rw0tvern8sanxmpxd8njtwvzxag3jsvza7cy";

  private static ConfigOutcome load(String... flags) {
    return ConfigSource.load(flags, Map.of(), false, "1");
  }

  @Test
  void aLocationAndRecipientsCanBeSet() {
    Configuration settings =
        assertInstanceOf(
                ConfigOutcome.Run.class,
                load("--backup.to=s3://bucket/a", "--backup.recipients=" + PUBLIC + "," + PUBLIC))
            .configuration();
    assertEquals(
        Optional.of(new BackupLocation.Bucket("bucket", "a")), settings.value(BackupSettings.TO));
    assertEquals(2, settings.value(BackupSettings.RECIPIENTS).keys().size());
    assertTrue(settings.print().contains("to: \"s3://bucket/a\""));
  }

  @Test
  void backupsHaveCredentialsOfTheirOwnThatAreNeverPrinted() {
    Configuration settings =
        assertInstanceOf(
                ConfigOutcome.Run.class,
                load("--backup.s3-access-key-id=id", "--backup.s3-secret-access-key=hidden"))
            .configuration();
    assertTrue(BackupSettings.access(settings).key().isPresent());
    assertFalse((settings.print() + BackupSettings.access(settings)).contains("hidden"));
  }

  @Test
  void aPostQuantumKeyIsRefusedInAShortLine() {
    String key = "age1pq1" + "q".repeat(1952);
    String line =
        assertInstanceOf(
                ConfigOutcome.Refused.class, load("--backup.to=/b", "--backup.recipients=" + key))
            .line();
    assertTrue(line.contains("post-quantum keys (age1pq1...) are not supported"), line);
    assertTrue(line.length() < 500, line);
  }

  @Test
  void invalidSettingsAreRefused() {
    for (List<String> wrong :
        List.of(
            List.of("--backup.to=gs://bucket", "backup.to"),
            List.of("--backup.to=data/backups", "would be lost with it"),
            List.of("--backup.to=./data/../data", "would be lost with it"),
            List.of("--backup.to=/b", "--backup.every=10ms", "a second at least"),
            List.of("--backup.continuous=true", "set backup.to as well"),
            List.of("--backup.recipients=" + PUBLIC, "set backup.to as well"),
            List.of("--backup.s3-access-key-id=a", "set both"),
            List.of("--backup.s3-secret-access-key=AGE-SECRET", "set both"),
            List.of("--backup.s3-session-token=AGE-SECRET", "set both"),
            List.of("--backup.s3-access-key-id=a\nb", "--backup.s3-secret-access-key=c", "control"),
            List.of("--backup.to=/b", "--backup.recipients=AGE-SECRET-KEY-1X", "public keys"))) {
      String[] flags = wrong.subList(0, wrong.size() - 1).toArray(String[]::new);
      String line = assertInstanceOf(ConfigOutcome.Refused.class, load(flags)).line();
      assertTrue(line.contains(wrong.getLast()), line);
      assertFalse(line.contains("AGE-SECRET"), line);
    }
  }
}
