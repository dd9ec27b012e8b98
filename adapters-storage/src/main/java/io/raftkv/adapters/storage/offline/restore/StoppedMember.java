package io.raftkv.adapters.storage.offline.restore;

import io.raftkv.adapters.storage.cipher.DataKeys;
import io.raftkv.adapters.storage.directory.DataDirectory;
import io.raftkv.adapters.storage.directory.Purpose;
import io.raftkv.adapters.storage.offline.ToolResult;
import io.raftkv.adapters.storage.offline.folder.OfflineFolder;
import java.io.IOException;
import java.nio.file.Path;

/** The lock on a member's data folder, for a tool that changes only its Raft logs. */
public final class StoppedMember {
  private StoppedMember() {}

  /** The tool's work. */
  @FunctionalInterface
  public interface Work<R> {
    ToolResult<R> run() throws IOException;
  }

  /** Runs the work, unless a server uses the folder, or the folder is no member's. */
  public static <R> ToolResult<R> with(Path dataFolder, DataKeys keys, Work<R> work)
      throws IOException {
    return DataDirectory.read(dataFolder).has(DataDirectory.MEMBER)
        ? OfflineFolder.change(dataFolder, Purpose.RECOVER, keys, _ -> work.run())
        : new ToolResult.Refused<>(
            dataFolder
                + " belongs to no node of a cluster: there is no "
                + DataDirectory.MEMBER
                + " in it");
  }
}
