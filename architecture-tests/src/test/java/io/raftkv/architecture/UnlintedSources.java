package io.raftkv.architecture;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The sources that differ from those of the commit in {@code .mvn/linted}, which have all passed
 * the linters. These are all sources if git does not know that commit, if the linters have changed
 * since, or with {@code -Draftkv.lint=all}. The values {@code main} and {@code tests} choose a
 * half.
 */
final class UnlintedSources {
  private static final String LINTERS_VERSIONS =
      "-G<(error-prone|nullaway|google-java-format).version>";

  private UnlintedSources() {}

  /** Returns those of the sources below the root that need the linters. */
  static List<Path> among(Path root, List<Path> sources) throws IOException, InterruptedException {
    String wanted = System.getProperty("raftkv.lint", "");
    if (!wanted.isEmpty()) {
      return sources.stream()
          .filter(file -> !wanted.equals(isTest(root.relativize(file)) ? "main" : "tests"))
          .toList();
    }
    String commit = Files.readString(root.resolve(".mvn/linted")).strip();
    var changed = git(root, "diff", "--name-only", "--relative", "--no-renames", commit, "--");
    var untracked = git(root, "ls-files", "--others", "--exclude-standard");
    var upgraded = git(root, "diff", "--name-only", LINTERS_VERSIONS, commit, "--", "pom.xml");
    if (changed.isEmpty() || untracked.isEmpty() || !upgraded.equals(Optional.of(List.of()))) {
      return sources;
    }
    Set<String> names = new HashSet<>(changed.get());
    names.addAll(untracked.get());
    return sources.stream().filter(file -> names.contains(root.relativize(file) + "")).toList();
  }

  private static boolean isTest(Path source) {
    return source.toString().contains("/src/test/");
  }

  /** Returns the lines that git prints, or nothing if git is missing or fails. */
  static Optional<List<String>> git(Path root, String... arguments) throws InterruptedException {
    List<String> command = new ArrayList<>(List.of("git", "-c", "core.quotePath=false"));
    command.addAll(List.of(arguments));
    try {
      Process git =
          new ProcessBuilder(command)
              .directory(root.toFile())
              .redirectError(ProcessBuilder.Redirect.DISCARD)
              .start();
      List<String> lines = new String(git.getInputStream().readAllBytes(), UTF_8).lines().toList();
      return git.waitFor() == 0 ? Optional.of(lines) : Optional.empty();
    } catch (IOException noGit) {
      return Optional.empty();
    }
  }
}
