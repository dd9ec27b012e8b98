package io.raftkv.architecture;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Checks the direction of dependencies that the compiled classes do not show. */
final class DirectionTest {
  /** The beginnings of the top folders' names, from the inside out. */
  private static final List<String> LAYERS =
      List.of("domain", "application", "adapters-", "bootstrap", "deploy", "architecture-tests");

  private static final Pattern MODULE = Pattern.compile("<module>(.*)</module>");
  private static final Pattern ARTIFACT =
      Pattern.compile("<artifactId>(raftkv-[\\w-]+)</artifactId>");
  private static final Pattern PACKAGE = Pattern.compile("(?m)^package ([\\w.]+);");
  private static final Pattern IMPORT =
      Pattern.compile("(?m)^import (?:static )?(io\\.raftkv(?:\\.[a-z]\\w*)+)\\.[A-Z]");

  /** Reads the POMs, so that the dependencies of tests count, too. */
  @Test
  void topFoldersDependOnlyOnInnerOnes() throws IOException {
    Map<String, String> folders = new TreeMap<>();
    Map<String, List<String>> named = new TreeMap<>();
    for (String folder : find(MODULE, Files.readString(House.ROOT.resolve("pom.xml")))) {
      List<String> artifacts =
          find(ARTIFACT, Files.readString(House.ROOT.resolve(folder + "/pom.xml")));
      folders.put(artifacts.getFirst(), folder);
      named.put(folder, artifacts);
    }
    assertTrue(folders.size() > House.FOLDERS.size(), "only " + folders + " were found");
    List<String> upward = new ArrayList<>();
    named.forEach(
        (folder, artifacts) ->
            artifacts.stream()
                .map(artifact -> Objects.requireNonNull(folders.get(artifact), artifact))
                .filter(other -> !mayDepend(folder, other))
                .forEach(other -> upward.add(folder + " must not depend on " + other)));
    assertEquals(List.of(), upward);
  }

  @Test
  void anAdapterMayUseNeitherBootstrapNorAnotherAdapter() {
    assertTrue(mayDepend("adapters-grpc/client", "application/trust"));
    assertTrue(mayDepend("adapters-grpc/client", "adapters-grpc/protocol"));
    assertFalse(mayDepend("adapters-grpc/client", "bootstrap/trust"));
    assertFalse(mayDepend("adapters-storage/bolt", "adapters-grpc/protocol/etcd"));
  }

  /** Reads the sources, so that imports which only the Javadoc uses count, too. */
  @Test
  void importsFormNoCycles() throws IOException {
    Map<String, Set<String>> imports = new TreeMap<>();
    for (Path source : House.sources()) {
      if (House.ROOT.relativize(source).toString().contains("/src/main/")) {
        String text = Files.readString(source);
        for (String own : find(PACKAGE, text)) {
          Set<String> others = imports.computeIfAbsent(own, _ -> new TreeSet<>());
          others.addAll(find(IMPORT, text));
          others.remove(own);
        }
      }
    }
    assertTrue(imports.size() > 100, "only " + imports.size() + " packages were found");
    assertEquals(
        List.of(),
        imports.keySet().stream().filter(name -> reaches(imports, name, name)).toList(),
        "these packages import each other");
  }

  private static boolean mayDepend(String folder, String other) {
    return topOf(folder).equals(topOf(other)) || layerOf(other) < layerOf(folder);
  }

  private static Path topOf(String folder) {
    return Path.of(folder).getName(0);
  }

  private static int layerOf(String folder) {
    return LAYERS.indexOf(LAYERS.stream().filter(folder::startsWith).findFirst().orElseThrow());
  }

  private static boolean reaches(Map<String, Set<String>> imports, String from, String to) {
    Set<String> reached = new HashSet<>();
    Deque<String> open = new ArrayDeque<>(List.of(from));
    while (!open.isEmpty()) {
      for (String next : imports.getOrDefault(open.pop(), Set.of())) {
        if (reached.add(next)) {
          open.push(next);
        }
      }
    }
    return reached.contains(to);
  }

  private static List<String> find(Pattern pattern, String text) {
    return pattern.matcher(text).results().map(match -> match.group(1)).toList();
  }
}
