package io.raftkv.system.operations;

import static io.raftkv.system.operations.Features.pick;

import io.raftkv.system.harness.Await;
import io.raftkv.system.harness.ClusterNode;
import io.raftkv.system.harness.FileSearch;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/** Copies, compares and searches folders. */
public final class Folders {
  private Folders() {}

  /** Returns the files below a path in the order of their names, even while they change. */
  static List<Path> files(Path path) {
    File[] children = path.toFile().listFiles();
    if (children == null) {
      return Files.isRegularFile(path) ? List.of(path) : List.of();
    }
    return Stream.of(children).sorted().flatMap(child -> files(child.toPath()).stream()).toList();
  }

  private static List<Path> dataFiles(Path path) {
    return files(path).stream()
        .filter(file -> file.toFile().length() > 0 && !file.toString().matches(".*\\.(tmp|lock)"))
        .toList();
  }

  /** Replaces a folder or a file with a copy of another one. */
  public static void copy(Path from, Path to) throws IOException {
    ClusterNode.delete(to);
    try (Stream<Path> paths = Files.walk(from)) {
      for (Path path : paths.toList()) {
        Files.copy(path, to.resolve(from.relativize(path)), StandardCopyOption.COPY_ATTRIBUTES);
      }
    }
  }

  /** Removes one file or its second half, and says which. Each kind of file has the same chance. */
  static String leaveHalfCopied(Path path, RandomGenerator random) throws IOException {
    Map<String, List<Path>> kinds = new TreeMap<>();
    for (Path file : dataFiles(path)) {
      String kind = file.toFile().getName().replaceAll("\\d", "");
      kinds.computeIfAbsent(kind, _ -> new ArrayList<>()).add(file);
    }
    Path file = pick(random, pick(random, List.copyOf(kinds.values())));
    if (random.nextBoolean() && !file.equals(path)) {
      Files.delete(file);
      return file + " is missing";
    }
    byte[] bytes = Files.readAllBytes(file);
    Files.write(file, Arrays.copyOf(bytes, bytes.length / 2));
    return file + " is short";
  }

  /** Returns a checksum of each file, except for locks and temporary files. */
  static Map<Path, Integer> checksums(Path folder) throws IOException {
    Map<Path, Integer> checksums = new TreeMap<>();
    for (Path file : dataFiles(folder)) {
      checksums.put(folder.relativize(file), Arrays.hashCode(Files.readAllBytes(file)));
    }
    return checksums;
  }

  static void checkUnchanged(Path folder, Map<Path, Integer> before, String refusal)
      throws IOException {
    Map<Path, Integer> after = checksums(folder);
    Set<Path> changed = new TreeSet<>(before.keySet());
    changed.addAll(after.keySet());
    changed.removeIf(file -> Objects.equals(before.get(file), after.get(file)));
    Checks.require(changed.isEmpty(), "a refusal has changed " + changed + ": " + refusal);
  }

  static List<Path> containing(Path folder, String text) throws IOException {
    List<Path> found = new ArrayList<>();
    for (Path file : files(folder)) {
      if (FileSearch.contains(file, text)) {
        found.add(file);
      }
    }
    return found;
  }

  /** Waits until the names in a folder have changed so often, or the work there has ended. */
  static void awaitChanges(Path folder, int changes, BooleanSupplier isWorking) {
    long deadline = System.nanoTime() + Site.TIMEOUT.toNanos();
    List<Path> last = files(folder);
    for (int seen = 0; seen < changes && isWorking.getAsBoolean(); ) {
      Checks.require(System.nanoTime() < deadline, "the work in " + folder + " does not end");
      Await.pass(Duration.ofMillis(seen == 0 ? 10 : 1)); // Await.until would miss a tool's steps
      List<Path> now = files(folder);
      seen += now.equals(last) ? 0 : 1;
      last = now;
    }
  }
}
