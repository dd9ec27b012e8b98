package io.raftkv.client.cli.shell;

import io.raftkv.client.cli.io.FileErrors;
import io.raftkv.client.cli.io.StateFolder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.Map;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.jline.reader.impl.history.DefaultHistory;
import org.jspecify.annotations.Nullable;

/**
 * The history of {@code kvcli shell}, without lines that may hold secrets. Only the owner can read
 * the file.
 */
final class ShellHistory extends DefaultHistory {
  private static final Pattern SECRET =
      Pattern.compile(
          "(^|\\s)(--token|--api-key)\\b|(^|\\s)(login|password)(\\s|$)|rftkv_|password-stdin");

  static boolean isSecret(String line) {
    return SECRET.matcher(line).find();
  }

  @Override
  public void add(Instant time, String line) {
    if (!isSecret(line)) {
      super.add(time, line);
    }
  }

  /**
   * Returns the history file below XDG_STATE_HOME or its default, and creates the file if needed.
   *
   * @param hint takes the reason if the file cannot be created
   * @return null if the history cannot be saved
   */
  static @Nullable Path file(Map<String, String> environment, Consumer<String> hint) {
    Path folder = StateFolder.of(environment);
    if (folder == null) {
      return null;
    }
    Path file = folder.resolve("history");
    try {
      Files.createDirectories(file.getParent(), ownerOnly("rwx------"));
      if (Files.notExists(file)) {
        Files.createFile(file, ownerOnly("rw-------"));
      }
      Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
      return file;
    } catch (IOException e) {
      hint.accept("The history is not saved in " + file + ": " + FileErrors.reason(e));
      return null;
    } catch (UnsupportedOperationException e) {
      return null; // without such permissions, others could read the file
    }
  }

  private static FileAttribute<?> ownerOnly(String permissions) {
    return PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(permissions));
  }
}
