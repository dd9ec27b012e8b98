package io.raftkv.application.archive;

import io.raftkv.application.backup.BackupName;
import io.raftkv.domain.changelog.ChangePosition;

/**
 * A full backup whose place in the change log is known.
 *
 * @param storedMillis the time after the backup was stored; the backup has no later write
 */
public record BaseBackup(
    BackupName name, long storeId, ChangePosition position, long storedMillis) {}
