package io.raftkv.adapters.storage.offline.folder;

import io.raftkv.adapters.storage.cipher.DataKeys;
import io.raftkv.adapters.storage.directory.DataDirectory;
import io.raftkv.adapters.storage.directory.Plan;
import io.raftkv.adapters.storage.directory.Purpose;
import io.raftkv.adapters.storage.disk.Folder;
import io.raftkv.adapters.storage.disk.NioFolder;
import io.raftkv.adapters.storage.offline.Progress;
import io.raftkv.adapters.storage.offline.ToolResult;
import io.raftkv.application.port.UnreadableBytesException;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.function.Function;

/**
 * A data folder that a tool uses. The folder is checked, locked against servers, and checked again,
 * so that a refusal creates nothing and the work sees what was checked.
 */
public record OfflineFolder(DataDirectory found, Folder log, Folder snapshots) {
  /** The work of a tool, which runs while the folder is locked. */
  public interface Work<R> {
    ToolResult<R> run(OfflineFolder folder) throws IOException, UnreadableBytesException;
  }

  /** Runs work that only reads. It keeps servers out, unless the lock file is missing. */
  public static <R> ToolResult<R> read(
      Path path, Purpose purpose, DataKeys keys, Progress progress, Work<R> work)
      throws IOException {
    DataDirectory found = DataDirectory.read(path);
    if (Plan.of(found, purpose) instanceof Plan.Refused no) {
      return new ToolResult.Refused<>(no.reason());
    }
    Function<String, Folder> view =
        name ->
            new ReadOnlyFolder(
                NioFolder.existing(path.resolve(name), keys), found.has(name + "/"), progress);
    return new OfflineFolder(
            found, view.apply(DataDirectory.LOG), view.apply(DataDirectory.SNAPSHOTS))
        .locked(purpose, DataDirectory::read, work);
  }

  /** Runs work that changes the folder, or creates it. It keeps servers and other tools out. */
  public static <R> ToolResult<R> change(Path path, Purpose purpose, DataKeys keys, Work<R> work)
      throws IOException {
    DataDirectory found = DataDirectory.read(path);
    if (Plan.of(found, purpose) instanceof Plan.Refused no) {
      return new ToolResult.Refused<>(no.reason());
    }
    Folder log = NioFolder.at(path.resolve(DataDirectory.LOG), keys);
    Folder snapshots = NioFolder.at(path.resolve(DataDirectory.SNAPSHOTS), keys);
    return new OfflineFolder(found, log, snapshots).locked(purpose, DataDirectory::read, work);
  }

  /** Takes the lock, checks the folder as the reader finds it then, and runs the work. */
  public <R> ToolResult<R> locked(
      Purpose purpose, Function<Path, DataDirectory> reader, Work<R> work) throws IOException {
    String name = DataDirectory.LOCK;
    try (Closeable lock = log instanceof ReadOnlyFolder ? log.tryShare(name) : log.tryLock(name)) {
      if (lock == null) {
        return new ToolResult.Refused<>(found.path() + " is in use by " + holderAndAdvice(purpose));
      }
      DataDirectory now = reader.apply(found.path());
      return Plan.of(now, purpose) instanceof Plan.Refused no
          ? new ToolResult.Refused<>(no.reason())
          : work.run(new OfflineFolder(now, log, snapshots));
    } catch (UnreadableBytesException e) {
      return new ToolResult.Refused<>(String.valueOf(e.getMessage()));
    }
  }

  private static String holderAndAdvice(Purpose purpose) {
    return switch (purpose) {
      case RESTORE -> "a server or another restore; restore into a new folder";
      case CONVERT, CONTINUE_CONVERSION -> "a server or another tool; stop that first";
      case MIGRATE, RECOVER -> "a running server; stop that first: kill -TERM, and wait";
      default -> "a running server; stop that first, or look at a copy";
    };
  }
}
