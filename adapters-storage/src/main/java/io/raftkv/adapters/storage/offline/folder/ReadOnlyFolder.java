package io.raftkv.adapters.storage.offline.folder;

import io.raftkv.adapters.storage.cipher.DataKeys;
import io.raftkv.adapters.storage.disk.DiskFile;
import io.raftkv.adapters.storage.disk.Folder;
import io.raftkv.adapters.storage.disk.NioFolder;
import io.raftkv.adapters.storage.offline.Progress;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A read-only view of a folder, which reports how many bytes are read. */
public final class ReadOnlyFolder implements Folder {
  private final Folder folder;
  private final boolean present;
  private final Progress progress;

  /**
   * Creates a view of a folder.
   *
   * @param present whether the folder exists; if not, the view is empty
   */
  public ReadOnlyFolder(Folder folder, boolean present, Progress progress) {
    this.folder = folder;
    this.present = present;
    this.progress = progress;
  }

  /** Returns the folder of the file. Its paths in messages begin as the file's path does. */
  public static ReadOnlyFolder holding(Path file, DataKeys keys, Progress progress) {
    Path parent = file.getParent();
    return new ReadOnlyFolder(
        NioFolder.existing(parent == null ? Path.of("") : parent, keys), true, progress);
  }

  @Override
  public List<String> list() throws IOException {
    return present ? folder.list() : List.of();
  }

  @Override
  public DiskFile openToRead(String name) throws IOException {
    return new CountedFile(folder.openToRead(name), progress);
  }

  @Override
  public @Nullable Closeable tryShare(String name) throws IOException {
    return folder.tryShare(name);
  }

  @Override
  public DataKeys keys() {
    return folder.keys();
  }

  @Override
  public String describe(String name) {
    return folder.describe(name);
  }

  @Override
  public DiskFile create(String name) {
    throw refused();
  }

  @Override
  public DiskFile open(String name) {
    throw refused();
  }

  @Override
  public void rename(String from, String to) {
    throw refused();
  }

  @Override
  public void delete(String name) {
    throw refused();
  }

  @Override
  public void sync() {
    throw refused();
  }

  @Override
  public long usableBytes() throws IOException {
    return folder.usableBytes();
  }

  @Override
  public @Nullable Closeable tryLock(String name) {
    throw refused();
  }

  private UnsupportedOperationException refused() {
    return new UnsupportedOperationException(folder.describe("") + " is open for reading only");
  }

  private record CountedFile(DiskFile file, Progress progress) implements DiskFile {
    @Override
    public long size() throws IOException {
      return file.size();
    }

    @Override
    public int read(ByteBuffer into, long position) throws IOException {
      int count = file.read(into, position);
      progress.advance(count);
      return count;
    }

    @Override
    public void write(ByteBuffer bytes, long position) {
      throw new UnsupportedOperationException("the file is open for reading only");
    }

    @Override
    public void truncate(long size) {
      throw new UnsupportedOperationException("the file is open for reading only");
    }

    @Override
    public void sync() {
      throw new UnsupportedOperationException("the file is open for reading only");
    }

    @Override
    public void close() throws IOException {
      file.close();
    }
  }
}
