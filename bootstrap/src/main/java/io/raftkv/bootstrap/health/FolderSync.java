package io.raftkv.bootstrap.health;

import io.raftkv.adapters.storage.disk.NioFolder;
import io.raftkv.application.health.DiskProbe;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

/**
 * Syncs a folder for a {@link DiskProbe}. That writes nothing, but waits for the disk. For one
 * thread.
 */
public final class FolderSync implements DiskProbe.Sync {
  private final Path folder;
  private boolean hasExisted;

  public FolderSync(Path folder) {
    this.folder = folder;
  }

  @Override
  public void run() throws IOException {
    try {
      NioFolder.sync(folder);
      hasExisted = true;
    } catch (NoSuchFileException e) {
      if (hasExisted) { // a node with another adapter for its snapshots never has the folder
        throw new IOException("the folder has vanished", e);
      }
    }
  }
}
