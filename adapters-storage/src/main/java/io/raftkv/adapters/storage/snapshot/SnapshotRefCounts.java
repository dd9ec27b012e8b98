package io.raftkv.adapters.storage.snapshot;

import io.raftkv.adapters.storage.disk.DiskFile;
import io.raftkv.adapters.storage.disk.Folder;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;

/**
 * Counts the open readers of each snapshot. A snapshot with readers may be removed, but not
 * shortened. Thread-safe.
 */
final class SnapshotRefCounts {
  private final Folder folder;
  private final Map<String, Integer> counts = new HashMap<>(); // guarded by itself

  SnapshotRefCounts(Folder folder) {
    this.folder = folder;
  }

  /** Opens a file for reading by any thread, for any length of time. */
  DiskFile open(String name) throws IOException {
    synchronized (counts) {
      DiskFile file = new Counted(folder.openToRead(name), name);
      counts.merge(name, 1, Integer::sum);
      return file;
    }
  }

  /** Renames a file so that it gets no new readers. Returns whether it has none now. */
  boolean withdraw(String name, String to) throws IOException {
    synchronized (counts) {
      folder.rename(name, to);
      return !counts.containsKey(name);
    }
  }

  private final class Counted implements DiskFile {
    private final DiskFile file;
    private final String name;
    private boolean closed; // guarded by counts

    Counted(DiskFile file, String name) {
      this.file = file;
      this.name = name;
    }

    @Override
    public long size() throws IOException {
      return file.size();
    }

    @Override
    public int read(ByteBuffer into, long position) throws IOException {
      return file.read(into, position);
    }

    @Override
    public void write(ByteBuffer bytes, long position) throws IOException {
      file.write(bytes, position);
    }

    @Override
    public void truncate(long size) throws IOException {
      file.truncate(size);
    }

    @Override
    public void sync() throws IOException {
      file.sync();
    }

    @Override
    public void close() throws IOException {
      synchronized (counts) {
        if (!closed) {
          closed = true;
          counts.computeIfPresent(name, (_, count) -> count == 1 ? null : count - 1);
        }
      }
      file.close();
    }
  }
}
