package io.raftkv.application.backup;

import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * The rule that decides which backups are kept.
 *
 * @param newest how many of the newest backups are kept
 * @param days for how many days the last backup is kept. Only days with a backup count. So no
 *     backup is removed because new ones are missing, or because a clock has dated one far ahead.
 */
public record RetentionPolicy(int newest, int days) {
  /** Creates a rule that keeps at least the newest backup. */
  public RetentionPolicy {
    if (newest < 1 || days < 0) {
      throw new IllegalArgumentException("a rule must keep at least one backup");
    }
  }

  /** Returns the backups that may be removed, oldest first. */
  public List<BackupName> obsolete(List<BackupName> backups) {
    List<BackupName> newestFirst = backups.stream().sorted(BackupName.BY_AGE.reversed()).toList();
    Set<LocalDate> seen = new HashSet<>();
    List<BackupName> obsolete = new ArrayList<>();
    for (int i = 0; i < newestFirst.size(); i++) {
      boolean lastOfItsDay = seen.add(day(newestFirst.get(i)));
      if (i >= newest && !(lastOfItsDay && seen.size() <= days)) {
        obsolete.add(newestFirst.get(i));
      }
    }
    return obsolete.reversed();
  }

  private static LocalDate day(BackupName backup) {
    return LocalDate.ofInstant(backup.takenAt(), ZoneOffset.UTC);
  }
}
