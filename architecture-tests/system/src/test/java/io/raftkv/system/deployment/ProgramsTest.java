package io.raftkv.system.deployment;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Starts the distribution's programs from folders whose names mean something to a shell. */
final class ProgramsTest {
  private static final List<String> PROGRAMS = List.of("kvstore", "kvcli", "raftkv");

  @TempDir Path temporary;
  private Path folder;
  private FakeJvm jvm;

  @BeforeEach
  void createJvm() throws IOException {
    folder = temporary.toRealPath();
    jvm = new FakeJvm(folder.resolve("a Java's $HOME"));
  }

  private void assertStarts(Path distribution, String program, String command) throws Exception {
    FakeJvm.Ended ended = jvm.run(folder, Map.of(), command, "a  b", "*");
    assertEquals(0, ended.code(), ended::toString);
    List<String> lines = ended.lines();
    assertTrue(lines.contains("modules " + distribution.resolve("lib")), lines::toString);
    assertEquals(List.of("a  b", "*"), lines.subList(lines.size() - 2, lines.size()));
    if (!program.equals("raftkv")) {
      String cache = program.equals("kvstore") ? "raftkv.aot" : "kvcli.aot";
      assertTrue(lines.contains("cache " + cache), lines::toString);
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "two  words", "it's", "\"quoted\"", "$HOME", "*", "[a]?", "a;b", "a&b", "a|b", "(a)",
            "{a,b}",
        "100%41", "`id`", "back\\slash", "~", "#a", "!a", "<a>", "a=b", "-e", "--", "cl\u00e9"
      })
  void programsStartFromAnyFolder(String name) throws Exception {
    assumeTrue(
        Charset.forName(System.getProperty("native.encoding")).newEncoder().canEncode(name),
        "in this locale, the test's own JVM cannot create the folder");
    Path distribution = folder.resolve(name);
    FakeJvm.install(distribution);
    for (String program : PROGRAMS) {
      assertStarts(distribution, program, distribution.resolve("bin/" + program).toString());
      assertStarts(distribution, program, name + "/bin/" + program);
      Path link = folder.resolve("-link to " + program);
      Files.createSymbolicLink(link, Path.of(name, "bin", program));
      assertStarts(distribution, program, link.toString());
    }
    assertStarts(distribution, "kvstore", "./" + name + "/bin/kvstore");
  }

  @Test
  @EnabledOnOs(value = OS.LINUX, disabledReason = "other systems have no names for open files")
  void theModulePathHasTheSameTextInEveryFolder() throws Exception {
    // The JVM uses a start cache only then. A colon would end the path.
    for (String name : List.of("a", "b:c")) {
      FakeJvm.install(folder.resolve(name));
      for (String program : PROGRAMS) {
        assertStarts(folder.resolve(name), program, name + "/bin/" + program);
        List<String> lines = jvm.run(folder, Map.of(), name + "/bin/" + program).lines();
        assertTrue(lines.contains("path /proc/self/fd/7"), lines::toString);
      }
    }
  }

  @Test
  void aColonInThePathIsNamedWhereJavaCannotAvoidIt() throws Exception {
    FakeJvm.install(folder.resolve("b:c"));
    Path script = folder.resolve("b:c/bin/find-java");
    String linux = Files.readString(script);
    Files.writeString(script, linux.replace("/proc/self/fd/7", "/nowhere")); // as on macOS
    for (String program : PROGRAMS) {
      FakeJvm.Ended ended = jvm.run(folder, Map.of(), "b:c/bin/" + program);
      assertEquals(1, ended.code());
      assertEquals(
          List.of(
              program
                  + ": Java cannot load programs from "
                  + folder.resolve("b:c/lib")
                  + ", because the path has a colon; move the folder of RaftKV to a path without"
                  + " one"),
          ended.lines());
    }
  }

  @Test
  void theJavaOfAPackageGoesBeforeThatOfTheMachine() throws Exception {
    FakeJvm.install(folder.resolve("dist"));
    Files.move(folder.resolve("a Java's $HOME"), folder.resolve("dist/java"));
    for (String program : PROGRAMS) {
      FakeJvm.Ended ended = jvm.run(folder, Map.of("PATH", "/usr/bin:/bin"), "dist/bin/" + program);
      assertTrue(ended.lines().contains("modules " + folder.resolve("dist/lib")), ended::toString);
    }
  }

  private List<String> flagsOf(String program, String toolOptions) throws Exception {
    return jvm.run(folder, Map.of("JAVA_TOOL_OPTIONS", toolOptions), "bin/" + program).lines();
  }

  @Test
  void noFlagOfOursExcludesOneOfTheUsers() throws Exception {
    FakeJvm.install(folder);
    for (String program : PROGRAMS) {
      List<String> lines = flagsOf(program, "-XX:+UseParallelGC -Xshare:off");
      assertFalse(
          lines.stream().anyMatch(line -> line.matches("-XX:\\+Use(Serial|G1)GC|cache .+")),
          lines::toString);
    }
  }

  @Test
  void aSmallNodeGetsNoCacheAndOnlyTheQuickCompiler() throws Exception {
    FakeJvm.install(folder);
    List<String> lines = jvm.run(folder, Map.of("KVSTORE_SMALL", "yes"), "bin/kvstore").lines();
    assertTrue(
        lines.containsAll(
            List.of("-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-Xms24m", "-Xmn8m")),
        lines::toString);
    assertFalse(lines.contains("cache raftkv.aot"), lines::toString);
    assertEquals(2, jvm.run(folder, Map.of("KVSTORE_SMALL", "1"), "bin/kvstore").code());
  }

  private void becomeJava(int release) throws IOException {
    Files.writeString(
        folder.resolve("a Java's $HOME/release"), "JAVA_VERSION=\"" + release + ".0.1\"\n");
  }

  @ParameterizedTest
  @CsvSource({
    "25, InitiatingHeapOccupancyPercent, true",
    "26, InitiatingHeapOccupancyPercent, false",
    "27, G1IHOP, false"
  })
  void eachTestedJavaGetsTheTuningAndTheCache(int release, String marking, boolean hasDelays)
      throws Exception {
    FakeJvm.install(folder);
    becomeJava(release);
    List<String> lines = flagsOf("kvstore", "-Xmx1g");
    assertTrue(
        lines.containsAll(
            List.of("-XX:" + marking + "=75", "-XX:GCTimeRatio=1", "cache raftkv.aot")),
        lines::toString);
    assertEquals(hasDelays, lines.contains("-XX:Tier0ProfileDelayFactor=1"), lines::toString);
  }

  @Test
  void aLaterJavaGetsOnlyTheFlagsThatItLists() throws Exception {
    FakeJvm.install(folder);
    becomeJava(99);
    for (String program : PROGRAMS) {
      List<String> lines = flagsOf(program, "-Xmx1g");
      assertTrue(lines.contains("-XX:+UseCompactObjectHeaders"), lines::toString);
      assertEquals(program.equals("kvstore"), lines.contains("-XX:GCTimeRatio=1"));
      assertFalse(
          lines.stream().anyMatch(line -> line.matches(".*(Unlock|FreeRatio|Replay|Ignore).*")),
          lines::toString);
    }
  }

  @Test
  void flagsInVariablesAreNoFilePatterns() throws Exception {
    FakeJvm.install(folder.resolve("dist"));
    Files.createFile(folder.resolve("-Dhosts=a.local"));
    Map<String, String> flags =
        Map.of("KVSTORE_OPTS", "-Dhosts=*.local -Da=b", "KVCLI_OPTS", "-Dhosts=*.local -Da=b");
    for (String program : List.of("kvstore", "kvcli")) {
      List<String> lines = jvm.run(folder, flags, "dist/bin/" + program).lines();
      assertTrue(lines.contains("-Dhosts=*.local") && lines.contains("-Da=b"), lines::toString);
      assertFalse(lines.contains("-Dhosts=a.local"), lines::toString);
    }
  }

  @ParameterizedTest
  @CsvSource({
    "'', get grpc, kvcli",
    "'', get k --protocol grpc, kvcli-grpc",
    "http, --protocol=grpc get k, kvcli-grpc",
    "grpc, get k, kvcli-grpc",
    "grpc, --protocol http get k, kvcli"
  })
  void kvcliTakesTheCacheOfItsProtocol(String variable, String line, String cache)
      throws Exception {
    FakeJvm.install(folder);
    List<String> lines =
        jvm.run(folder, Map.of("RAFTKV_PROTOCOL", variable), ("bin/kvcli " + line).split(" "))
            .lines();
    assertTrue(lines.contains("cache " + cache + ".aot"), lines::toString);
  }
}
