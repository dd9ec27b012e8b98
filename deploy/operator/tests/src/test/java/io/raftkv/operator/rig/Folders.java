package io.raftkv.operator.rig;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/** Operations on files and folders. */
final class Folders {
  private Folders() {}

  /** Deletes a folder with its contents, if it exists. Follows no links. */
  static void delete(Path folder) throws IOException {
    if (Files.exists(folder)) {
      try (Stream<Path> files = Files.walk(folder)) {
        for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
          Files.deleteIfExists(file);
        }
      }
    }
  }

  /** Returns the entries of a folder, sorted by name. */
  static List<Path> list(Path folder) throws IOException {
    try (Stream<Path> files = Files.list(folder)) {
      return files.sorted().toList();
    }
  }

  /** Sets the group and the mode, such as 0640, of a file. */
  static void permit(Path file, long group, int mode) throws IOException {
    Files.setAttribute(file, "unix:gid", (int) group);
    Files.setAttribute(file, "unix:mode", mode);
  }

  /** Replaces a file in one step, so that no reader sees a part of it. */
  static void replace(Path file, String text) throws IOException {
    Path next = Files.writeString(file.resolveSibling(file.getFileName() + ".next"), text);
    permit(next, 0, 0644);
    Files.move(next, file, StandardCopyOption.ATOMIC_MOVE);
  }

  /** Returns the last lines of a file, with at most so many characters. */
  static String end(Path file, int lines, int characters) throws IOException {
    List<String> all = new String(Files.readAllBytes(file), UTF_8).lines().toList();
    String end = String.join("\n", all.subList(Math.max(0, all.size() - lines), all.size()));
    return end.substring(Math.max(0, end.length() - characters));
  }
}
