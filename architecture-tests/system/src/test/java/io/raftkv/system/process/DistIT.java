package io.raftkv.system.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.system.harness.Distribution;
import io.raftkv.system.harness.ServerProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** The unpacked distribution: its scripts and its documents. */
final class DistIT {
  private static final Pattern LINK = Pattern.compile("\\]\\((?!https?:|#)([^)#]+)");

  /** The name of a file in deploy. Only the sources contain docker, operator and packages. */
  private static final Pattern DEPLOYED =
      Pattern.compile("\\bdeploy/(?!docker|operator|packages)[\\w./-]*\\w");

  /** Variables that the scripts or their shell set or drop, and a value that fills a pipe. */
  private static final List<String> AWKWARD_VARIABLES =
      List.of(
          "LC_ALL=C",
          "JAVA=mine",
          "home=/my home",
          "cache=",
          "IFS=:",
          "PWD=/elsewhere",
          "app.profile=a=b",
          "BASH_FUNC_f%%=() { echo $HOME\n}",
          "LONG=" + "x".repeat(100_000));

  @TempDir Path folder;

  /** Starts a script of the distribution in a locale that knows only ASCII. */
  private ServerProcess script(String name, String... arguments) throws IOException {
    List<String> command =
        new ArrayList<>(List.of(Distribution.FOLDER.resolve("bin").resolve(name).toString()));
    command.addAll(List.of(arguments));
    return ServerProcess.run(
        command, Map.of("LC_ALL", "C", "JAVA_HOME", ServerProcess.javaHome().toString()));
  }

  private String output(String name, String... arguments) throws Exception {
    try (ServerProcess process = script(name, arguments)) {
      assertEquals(0, process.exitCode(), process.err());
      assertEquals("", process.err());
      return process.out();
    }
  }

  @Test
  @EnabledOnOs(value = OS.LINUX, disabledReason = "other systems may lack the locale C.UTF-8")
  void scriptsKeepArgumentsAndTheEnvironmentInAnAsciiLocale() throws Exception {
    Path data = folder.resolve("donn\u00e9es");
    try (ServerProcess server =
        script(
            "kvstore",
            "--server.http-addr=127.0.0.1:0",
            "--server.grpc-addr=127.0.0.1:0",
            "--storage.data-dir=" + data)) {
      String address = server.awaitReady().getAuthority();
      assertTrue(Files.isDirectory(data.resolve("wal")), "the server gave the folder another name");
      assertEquals(
          "Put key 'cl\u00e9' (6 bytes)\n",
          output("kvcli", "--server", address, "put", "cl\u00e9", "v\u00e4rde"));
      assertEquals("v\u00e4rde\n", output("kvcli", "--server", address, "get", "cl\u00e9"));
      output("kvcli", "--server", address, "put", "tw", "@@x");
      assertEquals("@@x\n", output("kvcli", "--server", address, "get", "tw"));
      assertEnvironmentIsPassed(address, List.of());
      assertEnvironmentIsPassed(address, AWKWARD_VARIABLES);
      assertEquals(0, server.terminate());
    }
  }

  /** Checks that a command under a lock gets these variables and no others but the lock's. */
  private static void assertEnvironmentIsPassed(String server, List<String> variables)
      throws Exception {
    List<String> command = new ArrayList<>(List.of("/usr/bin/env", "-i"));
    List<String> given = new ArrayList<>(variables);
    given.add("JAVA_HOME=" + ServerProcess.javaHome());
    command.addAll(given);
    command.add(Distribution.FOLDER.resolve("bin/kvcli").toString());
    command.addAll(List.of("--server", server, "lock", "env", "--", "/usr/bin/env", "-0"));
    try (ServerProcess process = ServerProcess.run(command, Map.of())) {
      assertEquals(0, process.exitCode(), process.err());
      assertEquals(
          given.stream().sorted().toList(),
          Stream.of(process.out().split("\0"))
              .filter(variable -> !variable.startsWith("RAFTKV_LOCK_"))
              .sorted()
              .toList());
    }
  }

  @Test
  void kvcliRunsIfItCannotSaveTheEnvironment() throws Exception {
    // The limit stands for a full disk. Like older versions, this bash needs a temporary file.
    String noFile = "trap '' XFSZ; ulimit -f 0; BASH_COMPAT=44";
    String noBase64 = "base64() { return 127; }";
    for (String lack : List.of(noFile, noBase64)) {
      String script = "set -o pipefail; (" + lack + "; . \"$0\" --version) 2>&1 | cat";
      String kvcli = Distribution.FOLDER.resolve("bin/kvcli").toString();
      try (ServerProcess process =
          ServerProcess.run(
              List.of("bash", "--posix", "-c", script, kvcli),
              Map.of("JAVA_HOME", ServerProcess.javaHome().toString()))) {
        assertEquals(0, process.exitCode(), lack + ": " + process.out());
        assertTrue(process.out().matches("(?s)kvcli \\d.*"), process.out());
      }
    }
  }

  @Test
  @EnabledOnOs(value = OS.LINUX, disabledReason = "only Linux has /dev/full")
  void lostOutputIsAnError() throws Exception {
    String kvcli = Distribution.FOLDER.resolve("bin/kvcli").toString();
    try (ServerProcess process =
        ServerProcess.run(
            List.of("/bin/sh", "-c", kvcli + " --version >/dev/full"),
            Map.of("JAVA_HOME", ServerProcess.javaHome().toString()))) {
      assertEquals(1, process.exitCode());
      assertEquals(
          "Error: the output could not be written: No space left on device\n", process.err());
    }
  }

  @Test
  void theReadmeDescribesTheDistribution() throws IOException {
    String readme = Files.readString(Distribution.FOLDER.resolve("README.md"));
    assertFalse(readme.contains("mvn "), "the distribution cannot be built");
    Matcher links = LINK.matcher(readme);
    int count = 0;
    for (; links.find(); count++) {
      assertTrue(Files.exists(Distribution.FOLDER.resolve(links.group(1))), links.group(1));
    }
    assertTrue(count > 0);
    for (String named : contents()) {
      assertTrue(readme.contains("`" + named), "the README does not say what " + named + " is");
    }
  }

  @Test
  void filesOfDeployThatTheManualNamesExist() throws IOException {
    int count = 0;
    try (Stream<Path> manual = Files.walk(Distribution.FOLDER.resolve("docs"))) {
      for (Path page : manual.filter(path -> path.toString().endsWith(".md")).toList()) {
        Matcher named = DEPLOYED.matcher(Files.readString(page));
        for (; named.find(); count++) {
          assertTrue(
              Files.exists(Distribution.FOLDER.resolve(named.group())),
              page + ": " + named.group());
        }
      }
    }
    assertTrue(count > 10, "the manual names only " + count + " files");
    assertTrue(Files.isExecutable(Distribution.FOLDER.resolve("deploy/certs.sh")));
  }

  /** Returns the scripts for users, and the files and folders next to bin. */
  private List<String> contents() throws IOException {
    List<String> contents =
        new ArrayList<>(List.of("config/kvstore.yaml", "lib/", "deploy/", "docs/"));
    try (Stream<Path> scripts = Files.list(Distribution.FOLDER.resolve("bin"))) {
      scripts
          .map(script -> "bin/" + script.getFileName())
          .filter(script -> !script.equals("bin/find-java"))
          .forEach(contents::add);
    }
    for (String name : contents) {
      assertTrue(Files.exists(Distribution.FOLDER.resolve(name)), name);
    }
    return contents;
  }
}
