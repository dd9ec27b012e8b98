package io.raftkv.application.archive;

import io.raftkv.application.backup.BackupName;
import io.raftkv.domain.changelog.ChangePosition;

/**
 * A full backup whose place in the change log is known.
 *
 * @param storedMillis the time after the backup was stored; the backup has no later write
 */
public record BaseBackup(
    BackupName name, long storeId, ChangePosition position, long storedMillis) {
  /**
   * Returns a time such that the backup has all earlier writes; 0 if a wrong clock has dated its
   * name ahead.
   */
  long completeMillis() {
    long millis = name.takenAt().toEpochMilli();
    return millis <= storedMillis ? millis : 0;
  }
}
