package io.raftkv.adapters.storage.wal;

import io.raftkv.adapters.storage.cipher.DataKeys;
import io.raftkv.adapters.storage.directory.DataDirectory;
import io.raftkv.adapters.storage.disk.Folder;
import io.raftkv.adapters.storage.disk.NioFolder;
import io.raftkv.adapters.storage.value.GroupValues;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.function.IntSupplier;

/** The real environment of a log: its folders in a data folder, and threads of its own. */
record FolderWalEnvironment(Path path, DataKeys keys, GroupValues values)
    implements WalEnvironment {
  @Override
  public Folder log() throws IOException {
    return NioFolder.at(path.resolve(DataDirectory.LOG), keys);
  }

  @Override
  public Folder snapshots() throws IOException {
    return NioFolder.at(path.resolve(DataDirectory.SNAPSHOTS), keys);
  }

  @Override
  public IntSupplier salts() {
    return new SecureRandom()::nextInt;
  }

  @Override
  public WalThreads threads() {
    return WalThreads.dedicated();
  }
}
