package io.raftkv.client.cli.io;

import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.nio.file.attribute.UserPrincipal;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The folder for the files that kvcli keeps between its runs. */
public final class StateFolder {
  private StateFolder() {}

  /** Returns the folder below XDG_STATE_HOME or its default; null if the user has no home. */
  public static @Nullable Path of(Map<String, String> environment) {
    Path state = Path.of(environment.getOrDefault("XDG_STATE_HOME", ""));
    if (state.isAbsolute()) { // the XDG specification ignores relative paths
      return state.resolve("raftkv");
    }
    String home = environment.getOrDefault("HOME", "");
    return home.isEmpty() ? null : Path.of(home, ".local", "state", "raftkv");
  }

  /** Creates a private subfolder. Without a writable home, it lies among the temporary files. */
  public static Path create(Map<String, String> environment, String name) throws IOException {
    Path state = of(environment);
    try {
      if (state != null && Files.isWritable(createPrivate(state.resolve(name)))) {
        return state.resolve(name);
      }
    } catch (FileSystemException _) {
      // Containers often have a read-only home.
    }
    Path probe = Files.createTempFile("kvcli", null); // a container's user may have no name
    UserPrincipal user = Files.getOwner(probe);
    Files.delete(probe);
    Path folder = createPrivate(probe.resolveSibling("kvcli-" + name + "-" + user.getName()));
    if (!Files.getOwner(folder, LinkOption.NOFOLLOW_LINKS).equals(user)) {
      throw new IOException(folder + " belongs to another user");
    }
    return folder;
  }

  private static Path createPrivate(Path folder) throws IOException {
    Path parent = folder.getParent();
    if (parent != null && !Files.isDirectory(folder)) {
      createPrivate(parent);
      try {
        Files.createDirectories(
            folder,
            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
      } catch (UnsupportedOperationException _) {
        Files.createDirectories(folder);
      }
      AtomicFile.syncFolderOf(folder);
    }
    return folder;
  }
}
