package io.raftkv.client.cli.command.kv;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.client.cli.io.CallerEnvironment;
import io.raftkv.client.cli.io.CliException;
import io.raftkv.client.cli.transport.ChangeFeed;
import java.io.File;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Stack;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.IParameterPreprocessor;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;

/**
 * The command that {@code watch --exec} runs for each change. It gets the key in its environment,
 * and the value as its standard input. No shell sees either of them.
 */
final class WatchExec {
  private static final String VARIABLES = "KVCLI_WATCH_";
  private static final String PATH_DEFAULT = "/usr/local/bin:/usr/bin:/bin";

  /** The exit code of a command that Ctrl-C has ended. */
  private static final int CTRL_C = 130;

  private static final long SIGNAL_MILLIS = 200;

  private final List<String> command;
  private final boolean json;

  /**
   * Creates a command.
   *
   * @param command the program with its arguments
   * @param json whether the command gets each change as a line of JSON, instead of the value
   * @param environment has the PATH in which to find the program
   * @throws CliException if there is no such program
   */
  WatchExec(List<String> command, boolean json, Map<String, String> environment) {
    String program = command.isEmpty() ? "" : command.getFirst();
    if (program.isEmpty()) {
      throw new CliException(CliException.USAGE, "--exec needs a command");
    }
    if (!exists(program, environment.getOrDefault("PATH", PATH_DEFAULT))) {
      String hint = program.contains(" ") ? "; do not quote the command with its arguments" : "";
      throw new CliException(
          CliException.USAGE, "--exec: there is no program '" + program + "'" + hint);
    }
    this.command = command;
    this.json = json;
  }

  private static boolean exists(String program, String path) {
    return program.contains("/")
        ? isProgram(Path.of(program))
        : Pattern.compile(File.pathSeparator, Pattern.LITERAL)
            .splitAsStream(path)
            .anyMatch(folder -> isProgram(Path.of(folder, program)));
  }

  private static boolean isProgram(Path file) {
    return Files.isExecutable(file) && !Files.isDirectory(file);
  }

  /** Takes the rest of the command line as the value of an option, also words that begin with -. */
  static final class RestOfLine implements IParameterPreprocessor {
    @Override
    public boolean preprocess(
        Stack<String> left, CommandSpec command, ArgSpec option, Map<String, Object> info) {
      List<String> words = List.copyOf(left.reversed()); // the top of the stack is the next word
      left.clear();
      option.setValue(words);
      return true;
    }
  }

  /** Runs the command and waits for its end. Returns the reason if the command failed, or null. */
  @Nullable String run(JsonNode change) throws InterruptedException {
    String key = change.path("key").asText();
    boolean passable = isPassable(key);
    if (!passable && !json) {
      return "the key does not fit into an environment variable; set LC_ALL=C.UTF-8 or use --json";
    }
    ProcessBuilder builder =
        CallerEnvironment.builder(command)
            .redirectOutput(ProcessBuilder.Redirect.INHERIT)
            .redirectError(ProcessBuilder.Redirect.INHERIT);
    Map<String, String> variables = builder.environment();
    if (passable) {
      variables.put(VARIABLES + "KEY", key);
    }
    variables.put(VARIABLES + "OPERATION", change.path("operation").asText());
    variables.put(VARIABLES + "VERSION", change.path("version").asText());
    variables.put(VARIABLES + "REVISION", change.path("revision").asText());
    Process process;
    try {
      process = builder.start();
    } catch (IOException e) {
      return String.valueOf(e.getMessage());
    }
    try {
      write(input(change), process);
      int code = process.waitFor();
      if (code == CTRL_C) {
        // The terminal sends the signal to kvcli as well, whose thread it interrupts in a moment.
        Thread.sleep(SIGNAL_MILLIS);
      }
      return code == 0 ? null : "the command ended with exit code " + code;
    } finally {
      if (process.isAlive()) { // only after Ctrl-C
        List<ProcessHandle> started = process.descendants().toList();
        process.destroy();
        started.forEach(ProcessHandle::destroy);
      }
    }
  }

  /** Returns whether an environment variable can hold the text in this locale. */
  private static boolean isPassable(String text) {
    Charset charset = Charset.forName(System.getProperty("sun.jnu.encoding", "UTF-8"));
    return text.indexOf('\0') < 0 && charset.newEncoder().canEncode(text);
  }

  private byte[] input(JsonNode change) {
    if (json) {
      return (change + "\n").getBytes(StandardCharsets.UTF_8);
    }
    byte[] value = ChangeFeed.value(change);
    return value == null ? new byte[0] : value;
  }

  private static void write(byte[] input, Process process) {
    try (OutputStream in = process.getOutputStream()) {
      in.write(input);
    } catch (IOException e) {
      // A command need not read its input.
    }
  }
}
