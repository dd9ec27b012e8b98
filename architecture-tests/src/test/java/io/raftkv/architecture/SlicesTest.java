package io.raftkv.architecture;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The folders of {@code .mvn/slices.txt}, and the choice of {@code .ci/slice} by them. */
final class SlicesTest {
  @TempDir Path clone;

  @Test
  void eachFolderExists() throws IOException {
    List<String> files =
        House.files().stream().map(file -> "/" + House.ROOT.relativize(file)).toList();
    for (String line : Files.readAllLines(House.ROOT.resolve(".mvn/slices.txt"))) {
      for (String name : line.split(" ", -1)) {
        assertTrue(
            line.startsWith("#")
                || !name.endsWith("/")
                || files.stream().anyMatch(file -> file.contains("/" + name)),
            "no file lies in " + name);
      }
    }
  }

  @Test
  void aCommitGetsASliceThatItTouches() throws IOException, InterruptedException {
    assumeTrue(UnlintedSources.git(clone, "init").isPresent(), "git is missing");
    Files.copy(
        House.ROOT.resolve(".ci/slice"),
        Files.createDirectory(clone.resolve(".ci")).resolve("slice"));
    Files.writeString(
        Files.createDirectory(clone.resolve(".mvn")).resolve("slices.txt"),
        "# 9 standby/\n1 OneIT\n1 shard/\n2 TwoIT standby/ a/b/\n3 NightlyIT\ntest-long LongIT standby/\n");
    assertTrue(Set.of("1", "2").contains(sliceAfter("first")), "a commit without a parent");
    for (int i = 0; i < 4; i++) {
      assertEquals("2", sliceAfter("src/standby/File" + i));
      assertEquals("2", sliceAfter("a/b/File" + i));
      assertEquals("1", sliceAfter("tests" + i + "/OneIT.java"));
      assertEquals("1", sliceAfter("old-standby/shard/File" + i));
      assertTrue(Set.of("1", "2").contains(sliceAfter("tests" + i + "/NightlyIT.java")));
    }
  }

  private String sliceAfter(String changed) throws IOException, InterruptedException {
    Files.createDirectories(clone.resolve(changed).getParent());
    Files.writeString(clone.resolve(changed), "");
    return run(
        "git add -A && git -c user.name=test -c user.email=test@example.org commit -qm change && BASE= bash .ci/slice");
  }

  private String run(String script) throws IOException, InterruptedException {
    Process shell =
        new ProcessBuilder("bash", "-c", script)
            .directory(clone.toFile())
            .redirectError(ProcessBuilder.Redirect.INHERIT)
            .start();
    String output =
        new String(shell.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
    assertEquals(0, shell.waitFor(), output);
    return output;
  }
}
