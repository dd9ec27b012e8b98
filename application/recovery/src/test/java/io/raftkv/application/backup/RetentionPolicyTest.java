package io.raftkv.application.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.raftkv.application.backup.port.BackupFormat.Encryption;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

final class RetentionPolicyTest {
  private static final Instant END = Instant.parse("2026-12-17T18:00:00Z");

  /**
   * Returns four backups a day for ten days, in random order. The last one of each day is from
   * 18:00.
   */
  private static List<BackupName> backups() {
    List<BackupName> backups = new ArrayList<>();
    for (int i = 0; i < 40; i++) {
      backups.add(
          new BackupName(
              "0a1b2c3d",
              END.minus(Duration.ofHours(6L * i)),
              1_000 - i,
              "",
              true,
              Encryption.NONE));
    }
    Collections.shuffle(backups, new Random(1));
    return backups;
  }

  private static List<String> kept(RetentionPolicy rule) {
    List<BackupName> backups = backups();
    backups.removeAll(rule.obsolete(backups));
    return backups.stream().map(name -> name.text().substring(16, 27)).sorted().toList();
  }

  @Test
  void keepsTheNewestBackups() {
    assertEquals(List.of("20261217T12", "20261217T18"), kept(new RetentionPolicy(2, 0)));
    assertEquals(40, kept(new RetentionPolicy(100, 0)).size());
  }

  @Test
  void keepsTheLastBackupOfEachDay() {
    assertEquals(
        List.of("20261214T18", "20261215T18", "20261216T18", "20261217T12", "20261217T18"),
        kept(new RetentionPolicy(2, 4)));
    assertEquals(List.of("20261217T18"), kept(new RetentionPolicy(1, 1)));
  }

  /** A backup that a wrong clock has dated far ahead counts as one day, not as many. */
  @Test
  void countsOnlyDaysWithBackups() {
    List<BackupName> backups = backups();
    backups.add(
        new BackupName(
            "0a1b2c3d", END.plus(Duration.ofDays(400)), 1_001, "", true, Encryption.NONE));
    backups.removeAll(new RetentionPolicy(1, 4).obsolete(backups));
    assertEquals(
        List.of(
            END.minus(Duration.ofDays(2)),
            END.minus(Duration.ofDays(1)),
            END,
            END.plus(Duration.ofDays(400))),
        backups.stream().map(BackupName::takenAt).sorted().toList());
  }

  @Test
  void removesTheOldestFirstAndKeepsOne() {
    List<BackupName> obsolete = new RetentionPolicy(1, 0).obsolete(backups());
    assertEquals(39, obsolete.size());
    assertEquals(961, obsolete.getFirst().revision());
    assertEquals(List.of(), new RetentionPolicy(1, 0).obsolete(List.of()));
    assertThrows(IllegalArgumentException.class, () -> new RetentionPolicy(0, 5));
  }
}
