package io.raftkv.architecture;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeFalse;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class UnlintedSourcesTest {
  @TempDir Path root;

  @Test
  void onlyUnchangedFilesOfAKnownCommitAreLeftOut() throws Exception {
    assumeFalse(System.getProperties().containsKey("raftkv.lint"));
    assumeTrue(UnlintedSources.git(root, "init").isPresent(), "git is missing");
    List<Path> all = Stream.of("Same", "Committed", "Edited", "New").map(root::resolve).toList();
    for (Path file : all.subList(0, 3)) {
      Files.writeString(file, "old");
    }
    Path linted = Files.createDirectory(root.resolve(".mvn")).resolve("linted");
    Files.writeString(linted, commit() + "\n");
    Files.writeString(all.get(1), "new");
    String second = commit();
    Files.writeString(all.get(2), "new");
    Files.writeString(all.get(3), "new");
    assertEquals(all.subList(1, 4), UnlintedSources.among(root, all));

    Files.writeString(linted, "0".repeat(40));
    assertEquals(all, UnlintedSources.among(root, all));

    Files.writeString(linted, second);
    Files.writeString(root.resolve("pom.xml"), "<nullaway.version>9</nullaway.version>\n");
    var _ = commit();
    assertEquals(all, UnlintedSources.among(root, all));
  }

  private String commit() throws InterruptedException {
    var _ = git("add", "--all");
    var _ = git("-c", "user.name=test", "-c", "user.email=", "commit", "--no-gpg-sign", "-m", "x");
    return git("rev-parse", "HEAD").getFirst();
  }

  private List<String> git(String... arguments) throws InterruptedException {
    return UnlintedSources.git(root, arguments).orElseThrow();
  }
}
