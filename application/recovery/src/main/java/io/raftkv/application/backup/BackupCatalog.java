package io.raftkv.application.backup;

import io.raftkv.domain.changelog.ChangePosition;
import java.io.IOException;
import java.util.List;

/** The continuous backup's record of the full backups. Thread-safe; every method blocks. */
public interface BackupCatalog {
  /** Notes the size of a verified backup, and its place in the change log. */
  void add(long storeId, BackupName name, long bytes, ChangePosition position) throws IOException;

  /** Returns the backups that must stay, whatever the {@link RetentionPolicy} says. */
  List<BackupName> needed(String store) throws IOException;
}
