package io.raftkv.operator.rig;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assumptions.abort;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/** Runs the programs of this machine that the rig needs. */
final class Programs {
  private static final String PATH = Objects.requireNonNullElse(System.getenv("PATH"), "");
  private static final List<String> NEEDED =
      List.of("kube-apiserver", "kube-controller-manager", "helm", "ip", "nsenter", "unshare");

  private Programs() {}

  /** Skips the test if one of these programs is missing. */
  static void require(List<String> programs) {
    List<String> missing = programs.stream().filter(name -> !isInstalled(name)).toList();
    if (!missing.isEmpty()) {
      abort("the PATH lacks " + missing + "; see docs/hacking.md");
    }
  }

  /** Skips the test if a program or a right is missing. */
  static void require() {
    require(NEEDED);
    try {
      run("unshare", "--net", "--mount", "ip", "link", "add", "trial", "type", "bridge");
    } catch (IOException e) {
      abort("network and mount namespaces need root: " + e.getMessage());
    }
  }

  private static boolean isInstalled(String name) {
    return Stream.of(PATH.split(":", -1)).anyMatch(at -> Files.isExecutable(Path.of(at, name)));
  }

  /** Prepares a process that inherits only the PATH, and so no proxy and no credential. */
  static ProcessBuilder builder(List<String> command) {
    ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
    builder.environment().clear();
    builder.environment().put("PATH", PATH);
    return builder;
  }

  /** Runs a command and returns its output. Throws if the command fails. */
  static String run(String... command) throws IOException {
    return run(builder(List.of(command)), "");
  }

  /** Runs a command with this input and returns its output. Throws if the command fails. */
  static String run(ProcessBuilder builder, String input) throws IOException {
    Process process = builder.start();
    try (OutputStream in = process.getOutputStream()) {
      in.write(input.getBytes(UTF_8));
    }
    String output = new String(process.getInputStream().readAllBytes(), UTF_8);
    if (process.onExit().join().exitValue() != 0) {
      throw new IOException(String.join(" ", builder.command()) + ": " + output.strip());
    }
    return output;
  }

  /** Ends a process and its descendants by SIGKILL, and waits for the process. */
  static void kill(Process process) {
    List<ProcessHandle> descendants = process.descendants().toList();
    process.destroyForcibly();
    descendants.forEach(ProcessHandle::destroyForcibly);
    process.onExit().join();
  }
}
