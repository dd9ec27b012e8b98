package io.raftkv.system.etcd;

import io.raftkv.system.harness.Await;
import io.raftkv.system.harness.ClusterNode;
import io.raftkv.system.harness.ClusterProcesses;
import io.raftkv.system.harness.ClusterTls;
import io.raftkv.system.harness.Shell;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/** Runs etcdctl for some nodes. Commands that have not ended are killed at the end. */
final class Etcdctl implements AutoCloseable {
  private final EtcdNodes nodes;
  private final Path folder;
  private final List<Command> started = new ArrayList<>();

  /**
   * Creates a runner.
   *
   * @param folder the folder for the output of commands
   */
  Etcdctl(EtcdNodes nodes, Path folder) {
    this.nodes = nodes;
    this.folder = folder;
  }

  /** Runs a command at any node, and returns its output. Throws if the command fails. */
  String run(String... arguments) throws IOException {
    return runAt(nodes.cluster().nodes(), arguments);
  }

  /** Runs a command at one of these nodes, and returns its output. Throws if the command fails. */
  String runAt(List<ClusterNode> some, String... arguments) throws IOException {
    return Shell.expect(command(some, arguments).toArray(String[]::new));
  }

  /** Runs a command with this input, and returns its output with its exit code. */
  Shell.Result runWith(String input, String... arguments) throws IOException {
    return Shell.run(command(nodes.cluster().nodes(), arguments), input);
  }

  private List<String> command(List<ClusterNode> some, String... arguments) {
    List<String> command = new ArrayList<>(List.of("etcdctl"));
    command.add(
        "--endpoints="
            + String.join(",", some.stream().map(n -> nodes.address(n).toString()).toList()));
    ClusterTls tls = nodes.tls();
    if (tls != null) {
      command.add("--cacert=" + tls.cas());
      command.add("--cert=" + tls.userCertificate());
      command.add("--key=" + tls.userKey());
    }
    command.addAll(List.of(arguments));
    return command;
  }

  /** Starts a command that runs until it is interrupted. */
  Command start(String... arguments) throws IOException {
    Path output = folder.resolve("etcdctl-" + started.size() + ".log");
    Process process =
        new ProcessBuilder(command(nodes.cluster().nodes(), arguments))
            .redirectErrorStream(true)
            .redirectOutput(output.toFile())
            .start();
    Command command = new Command(String.join(" ", arguments), process, output);
    started.add(command);
    return command;
  }

  @Override
  public void close() {
    started.forEach(command -> command.process().destroyForcibly());
  }

  /** A running command, whose output goes to a file. */
  record Command(String name, Process process, Path output) {
    /** Returns the lines so far in which the pattern is found. */
    List<String> lines(Pattern pattern) throws IOException {
      return Files.readAllLines(output).stream().filter(pattern.asPredicate()).toList();
    }

    /** Waits for this number of lines in which the pattern is found, and returns these lines. */
    List<String> await(Pattern pattern, int count) {
      return Await.value(
          ClusterProcesses.AGREEMENT,
          count + " lines with " + pattern + " from etcdctl " + name,
          () -> {
            List<String> lines = lines(pattern);
            if (lines.size() < count && !process.isAlive()) {
              throw new AssertionError("etcdctl " + name + ": " + Files.readString(output));
            }
            return lines.size() < count ? null : lines;
          });
    }

    /** Interrupts the command, as Ctrl-C does. */
    void interrupt() throws IOException {
      Shell.expect("sh", "-c", "kill -INT " + process.pid());
    }
  }
}
