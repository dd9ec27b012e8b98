package io.raftkv.system.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.system.harness.ServerProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Starts the jar next to an incomplete or damaged folder lib, as a broken build leaves it. */
final class LauncherIT {
  @TempDir Path folder;
  private Path lib;

  @BeforeEach
  void copyTheBuild() throws IOException {
    lib = Files.createDirectories(folder.resolve("lib"));
    Files.copy(ServerProcess.JAR, folder.resolve("raftkv.jar"));
    try (Stream<Path> jars = Files.list(ServerProcess.JAR.resolveSibling("lib"))) {
      for (Path jar : jars.toList()) {
        Files.createSymbolicLink(lib.resolve(jar.getFileName()), jar);
      }
    }
  }

  /** Deletes the links, because JUnit warns of each link that leads out of its temporary folder. */
  @AfterEach
  void deleteTheLinks() throws IOException {
    try (Stream<Path> jars = Files.list(lib)) {
      for (Path jar : jars.toList()) {
        Files.delete(jar);
      }
    }
  }

  private ServerProcess startWithVersionFlag() throws IOException {
    return ServerProcess.run(
        List.of(
            ServerProcess.javaHome().resolve("bin/java").toString(),
            "-jar",
            folder.resolve("raftkv.jar").toString(),
            "--version"),
        Map.of());
  }

  /** Returns a jar whose name begins with this pattern. */
  private Path jar(String start) throws IOException {
    try (Stream<Path> jars = Files.list(lib)) {
      return jars.filter(jar -> jar.getFileName().toString().matches(start + ".*"))
          .findFirst()
          .orElseThrow();
    }
  }

  private void assertRefused(String what) throws Exception {
    try (ServerProcess server = startWithVersionFlag()) {
      assertEquals(1, server.exitCode());
      assertEquals(1, server.err().lines().count(), server.err());
      assertTrue(
          server.err().startsWith("kvstore: the folder " + lib + " is incomplete or damaged ("),
          server.err());
      assertTrue(server.err().contains(what), server.err());
      assertTrue(
          server.err().contains("rebuild it with mvn package -Dmaven.test.skip"), server.err());
      assertFalse(server.err().contains("Exception"), server.err());
    }
  }

  @Test
  void aCompleteFolderStarts() throws Exception {
    try (ServerProcess server = startWithVersionFlag()) {
      assertEquals(0, server.exitCode(), server.err());
    }
  }

  @Test
  @EnabledOnOs(value = OS.LINUX, disabledReason = "elsewhere, Java needs no locale for UTF-8")
  void withoutALocaleArgumentsAndVariablesKeepTheirCharacters() throws Exception {
    // The shell writes the bytes, whatever the locale of this JVM is.
    String script =
        """
        e=$(printf '\\303\\251') && exec env -i RAFTKV_RAFT__RAFT_DIR="log-$e" \\
          "$0" -jar "$1" --storage.data-dir "donn${e}es" --auth.admin-password '' --print-config
        """;
    String java = ServerProcess.javaHome().resolve("bin/java").toString();
    try (ServerProcess server =
        ServerProcess.run(
            List.of("sh", "-c", script, java, folder.resolve("raftkv.jar").toString()), Map.of())) {
      assertEquals(0, server.exitCode(), server.err());
      assertTrue(server.out().contains("donn\u00e9es"), server.out());
      assertTrue(server.out().contains("log-\u00e9"), server.out());
    }
  }

  @Test
  void aMissingJarThatNoModuleRequiresIsReported() throws Exception {
    Path xnio = jar("xnio-nio");
    Files.delete(xnio);
    assertRefused("it lacks " + xnio.getFileName());
  }

  @Test
  void aMissingServerIsReported() throws Exception {
    Files.delete(jar("raftkv-bootstrap-\\d")); // not those of the modules below it
    assertRefused("io.raftkv.bootstrap");
  }

  @Test
  void aTruncatedJarIsReported() throws Exception {
    Path jar = jar("picocli");
    byte[] bytes = Files.readAllBytes(jar);
    Files.delete(jar);
    Files.write(jar, java.util.Arrays.copyOf(bytes, bytes.length / 2));
    assertRefused(jar.getFileName().toString());
  }

  @Test
  void twoVersionsOfOneJarAreReported() throws Exception {
    Files.copy(jar("picocli"), lib.resolve("picocli-0.0.jar"));
    assertRefused("info.picocli");
  }
}
