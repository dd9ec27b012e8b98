package io.raftkv.testkit.backup;

import io.raftkv.application.port.backup.BackupStore;

final class MemoryBackupStoreTest extends BackupStoreContract {
  @Override
  protected BackupStore create() {
    return new MemoryBackupStore();
  }
}
