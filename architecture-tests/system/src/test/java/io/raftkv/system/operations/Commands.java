package io.raftkv.system.operations;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftkv.bootstrap.tools.InProcessTools;
import io.raftkv.client.cli.KvCli;
import io.raftkv.client.cli.context.CliContext;
import io.raftkv.system.harness.Await;
import io.raftkv.system.harness.Distribution;
import io.raftkv.system.harness.KvCliProcess.Ended;
import io.raftkv.system.harness.ServerProcess;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToIntBiFunction;
import java.util.stream.Stream;

/** The command lines of {@code raftkv} and {@code kvcli}, which run in this JVM where possible. */
record Commands(Deployment deployment) {
  /** Runs a tool with the master keys. */
  Ended tool(List<String> arguments) {
    return toolWithoutKey(withKey(arguments));
  }

  Ended toolWithoutKey(List<String> arguments) {
    return run(
        "raftkv",
        arguments,
        (out, err) -> InProcessTools.run(out, err, arguments.toArray(String[]::new)));
  }

  Ended kvcli(Site site, List<String> arguments) {
    return run(
        "kvcli",
        arguments,
        (out, err) ->
            new KvCli(
                    new CliContext(
                        InputStream.nullInputStream(),
                        out,
                        err,
                        _ -> null,
                        environment(site),
                        () -> false))
                .run(arguments.toArray(String[]::new)));
  }

  /** Repeats a command of kvcli until it succeeds, and returns its output. */
  String awaitKvcli(Site site, String... arguments) {
    return Await.value(
        Site.TIMEOUT,
        "kvcli " + String.join(" ", arguments),
        () -> {
          Ended ended = kvcli(site, List.of(arguments));
          if (ended.code() != 0) {
            Await.pass(Duration.ofSeconds(1));
            throw new IOException(ended.err());
          }
          return ended.out();
        });
  }

  private Ended run(
      String program, List<String> arguments, ToIntBiFunction<PrintStream, PrintStream> main) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    ByteArrayOutputStream err = new ByteArrayOutputStream();
    int code =
        main.applyAsInt(new PrintStream(out, true, UTF_8), new PrintStream(err, true, UTF_8));
    Ended ended = new Ended(code, out.toString(UTF_8), err.toString(UTF_8));
    deployment.note(
        program + " " + String.join(" ", arguments) + " -> " + code + " " + ended.err());
    Checks.require(!ended.err().contains("\tat "), "a stack trace: " + ended.err());
    return ended;
  }

  static List<String> concat(List<String> arguments, String... more) {
    return Stream.concat(arguments.stream(), Stream.of(more)).toList();
  }

  static String output(Ended ended) {
    Checks.require(ended.code() == 0, "a command has failed: " + ended.err());
    return ended.out();
  }

  /** Runs a tool as a process. */
  Ended toolProcess(List<String> arguments) throws IOException {
    try (ServerProcess tool = ServerProcess.tool(withKey(arguments).toArray(String[]::new))) {
      return new Ended(tool.exitCode(), tool.out(), tool.err());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException(e);
    }
  }

  /** Starts a tool, and sends it SIGKILL after a few changes in the folder. */
  void killTool(List<String> arguments, Path folder) throws IOException {
    ServerProcess tool = ServerProcess.tool(withKey(arguments).toArray(String[]::new));
    kill(
        tool,
        () -> Folders.awaitChanges(folder, deployment.random().nextInt(1, 6), tool::isRunning));
  }

  /** Starts kvcli, and sends it SIGKILL once the condition holds. */
  void killKvcli(List<String> arguments, Await.Condition condition) throws IOException {
    List<String> command = Distribution.kvcli();
    command.addAll(arguments);
    ServerProcess kvcli = ServerProcess.run(command, environment(deployment.primary()));
    kill(
        kvcli,
        () ->
            Await.until(
                Site.TIMEOUT, "progress of kvcli", () -> !kvcli.isRunning() || condition.holds()));
  }

  private void kill(ServerProcess process, Runnable delay) throws IOException {
    try (process) {
      delay.run();
      deployment.note(process.isRunning() ? "kill -9" : "too late for kill -9 " + process.err());
    }
    Await.until(Site.TIMEOUT, "the end of a killed process", () -> !process.isRunning());
  }

  private List<String> withKey(List<String> arguments) {
    return Stream.concat(arguments.stream(), deployment.keyFlags().stream()).toList();
  }

  private Map<String, String> environment(Site site) {
    Map<String, String> environment = new HashMap<>();
    environment.put("RAFTKV_SERVER", site.urls());
    environment.put("XDG_STATE_HOME", deployment.processes().folder().toString());
    if (deployment.features().auth()) {
      environment.put("RAFTKV_API_KEY", deployment.apiKey());
    }
    return environment;
  }
}
