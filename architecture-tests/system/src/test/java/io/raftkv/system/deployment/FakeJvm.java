package io.raftkv.system.deployment;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The distribution's scripts in a folder of their own, with a fake JVM that prints its arguments.
 * The fake resolves the module path, and reads the start cache. Its list of flags has only two.
 */
final class FakeJvm {
  private static final Path SCRIPTS = Path.of("../../bootstrap/src/dist/bin");

  private static final String JAVA =
      """
      #!/bin/sh
      case $* in *PrintFlagsFinal*)
        printf '%s\\n' ' bool UseCompactObjectHeaders = true' ' uint GCTimeRatio = 24' && exit
      esac
      before=
      for argument in "$@"; do
        case $before$argument in
          -p/*) echo "path $argument" && (cd "$argument" && echo "modules $(pwd -P)") ;;
          -XX:AOTCache=*) echo "cache $(cat "${argument#*=}")" ;;
          *) printf '%s\\n' "$argument" ;;
        esac
        before=
        [ "$argument" != -p ] || before=-p
      done
      """;

  private final Path javaHome;

  /** The output of a program, standard error included, and its exit code. */
  record Ended(int code, List<String> lines) {}

  /** Creates the fake JVM in a new folder. */
  FakeJvm(Path javaHome) throws IOException {
    this.javaHome = javaHome;
    Files.createDirectories(javaHome.resolve("bin"));
    Files.writeString(javaHome.resolve("release"), "JAVA_VERSION=\"25.0.1\"\n");
    writeProgram(javaHome.resolve("bin/java"), JAVA);
  }

  private static void writeProgram(Path file, String text) throws IOException {
    Files.writeString(file, text);
    if (!file.toFile().setExecutable(true)) {
      throw new IOException(file + " cannot be made executable");
    }
  }

  /** Creates a distribution with the real scripts and with start caches that hold their names. */
  static void install(Path distribution) throws IOException {
    Files.createDirectories(distribution.resolve("bin"));
    Files.createDirectories(distribution.resolve("lib"));
    Files.createDirectories(distribution.resolve("libexec"));
    try (Stream<Path> scripts = Files.list(SCRIPTS)) {
      for (Path script : scripts.toList()) {
        writeProgram(
            distribution.resolve("bin").resolve(script.getFileName().toString()),
            Files.readString(script));
      }
    }
    for (String cache : List.of("raftkv.aot", "kvcli.aot", "kvcli-grpc.aot")) {
      Files.writeString(distribution.resolve("libexec").resolve(cache), cache);
    }
  }

  /** Runs a program in the given working folder, with these additional variables. */
  Ended run(Path folder, Map<String, String> environment, String... command)
      throws IOException, InterruptedException {
    ProcessBuilder builder =
        new ProcessBuilder(new ArrayList<>(List.of(command)))
            .directory(folder.toFile())
            .redirectErrorStream(true);
    builder
        .environment()
        .keySet()
        .removeAll(List.of("JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "KVSTORE_OPTS", "KVCLI_OPTS"));
    builder.environment().put("JAVA_HOME", javaHome.toString());
    builder.environment().putAll(environment);
    Process process = builder.start();
    process.getOutputStream().close();
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    return new Ended(process.waitFor(), output.lines().toList());
  }
}
