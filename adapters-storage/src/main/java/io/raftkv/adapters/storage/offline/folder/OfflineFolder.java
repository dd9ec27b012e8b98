package io.raftkv.adapters.storage.offline.folder;

import io.raftkv.adapters.storage.cipher.DataKeys;
import io.raftkv.adapters.storage.disk.Folder;
import io.raftkv.adapters.storage.disk.NioFolder;
import io.raftkv.adapters.storage.offline.Progress;
import io.raftkv.adapters.storage.recovery.DataFolderNames;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * A data folder that is open for reading only. No server can use the folder meanwhile, unless the
 * lock file is missing.
 */
public record OfflineFolder(Folder log, Folder snapshots, Closeable share) implements Closeable {
  private static final String ADVICE = "; give the folder that the server has as storage.data_dir";

  /** The result of opening a folder. */
  public sealed interface Result {
    /** The folder cannot be read. The reason says why, and what to do. */
    record Unusable(String reason) implements Result {}

    /** The folder is open. */
    record Opened(OfflineFolder folder) implements Result {}
  }

  public static Result open(Path dataFolder, DataKeys keys, Progress progress) throws IOException {
    String rejectionReason = rejectionReason(dataFolder);
    if (rejectionReason != null) {
      return new Result.Unusable(rejectionReason);
    }
    Path log = dataFolder.resolve(DataFolderNames.LOG);
    Path snapshots = dataFolder.resolve(DataFolderNames.SNAPSHOTS);
    return open(
        dataFolder.toString(),
        new ReadOnlyFolder(NioFolder.existing(log, keys), Files.isDirectory(log), progress),
        new ReadOnlyFolder(
            NioFolder.existing(snapshots, keys), Files.isDirectory(snapshots), progress));
  }

  /** Returns why this is not a data folder, or null if it may be one. */
  public static @Nullable String rejectionReason(Path dataFolder) {
    if (!Files.exists(dataFolder)) {
      return "there is no folder " + dataFolder + ADVICE;
    }
    return Files.isDirectory(dataFolder.resolve(DataFolderNames.LOG))
            || Files.isDirectory(dataFolder.resolve(DataFolderNames.SNAPSHOTS))
        ? null
        : dataFolder
            + " is not a data folder of RaftKV: there is neither a folder wal nor a folder"
            + " snapshots in it"
            + ADVICE;
  }

  public static Result open(String name, Folder log, Folder snapshots) throws IOException {
    Closeable share = log.tryShare(DataFolderNames.LOCK);
    return share == null
        ? new Result.Unusable(
            name + " is in use by a running server; stop that first, or look at a copy")
        : new Result.Opened(new OfflineFolder(log, snapshots, share));
  }

  @Override
  public void close() throws IOException {
    share.close();
  }
}
