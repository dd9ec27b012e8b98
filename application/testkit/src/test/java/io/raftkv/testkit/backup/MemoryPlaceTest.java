package io.raftkv.testkit.backup;

import io.raftkv.application.port.BackupPlace;

final class MemoryPlaceTest extends BackupPlaceContract {
  @Override
  protected BackupPlace create() {
    return new MemoryPlace();
  }
}
