package io.raftkv.client.cli.shell;

import io.raftkv.client.cli.io.FileErrors;
import io.raftkv.client.cli.io.StateFolder;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.jline.reader.impl.history.DefaultHistory;
import org.jspecify.annotations.Nullable;

/**
 * The history of {@code kvcli shell}, without lines that may hold credentials. Lines that may hold
 * values last only as long as the shell. Only the owner can read the file.
 */
final class ShellHistory extends DefaultHistory {
  private static final Pattern SECRET =
      Pattern.compile(
          "(^|\\s)(--token|--api-key)\\b|(^|\\s)(login|password)(\\s|$)|rftkv_|password-stdin");

  private static final Pattern VALUE = Pattern.compile("\\b(put|cas|elect)\\b");

  private final Set<String> commands;

  ShellHistory(Set<String> commands) {
    this.commands = commands;
  }

  /**
   * Returns whether the line may be saved. An unknown command may be a mistyped put, or a paste.
   */
  boolean isSaved(String line) {
    List<String> words = List.of(line.strip().split("\\s+", -1));
    return !isSecret(line)
        && !VALUE.matcher(line).find()
        && words.stream()
            .filter(word -> !word.equals("kvcli"))
            .limit(1)
            .anyMatch(commands::contains);
  }

  @Override
  public boolean isPersistable(Entry entry) {
    return isSaved(entry.line());
  }

  /** Removes the lines with values that an earlier version has saved. */
  private void removeValues(Path file) throws IOException {
    List<String> lines = Files.readAllLines(file, StandardCharsets.ISO_8859_1);
    List<String> kept =
        lines.stream().filter(line -> isSaved(line.substring(line.indexOf(':') + 1))).toList();
    if (kept.size() < lines.size()) {
      Files.write(file, kept, StandardCharsets.ISO_8859_1);
    }
  }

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
  @Nullable Path file(Map<String, String> environment, Consumer<String> hint) {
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
      removeValues(file);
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
