package io.raftkv.adapters.storage.offline;

import io.raftkv.adapters.storage.cipher.DataKeys;
import io.raftkv.adapters.storage.disk.NioFolder;
import io.raftkv.adapters.storage.snapshot.SnapshotFolder;
import io.raftkv.adapters.storage.snapshot.SnapshotReader;
import io.raftkv.application.port.MalformedBytesException;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.Objects;

/** A snapshot that was named as a single file, although its values lie in the files beside it. */
public final class IndexFile {
  private IndexFile() {}

  /** Returns whether a plain snapshot refers to value files. The stream stays where it is. */
  public static boolean isIndex(BufferedInputStream plain) throws IOException {
    return SnapshotReader.isIndex(plain);
  }

  /**
   * Returns the plain bytes of the snapshot with its values, as a backup has them.
   *
   * @throws MalformedBytesException if a key or a value file is missing, or the snapshot is damaged
   */
  public static InputStream openWithValues(Path file, DataKeys keys)
      throws IOException, MalformedBytesException {
    Path folder = Objects.requireNonNull(file.toAbsolutePath().getParent());
    return new SnapshotFolder(NioFolder.existing(folder, keys))
        .open(String.valueOf(file.getFileName()));
  }
}
