package io.raftkv.system.harness;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A process of the server or of another program of the product, from the files of the build. */
public final class ServerProcess implements AutoCloseable {
  public static final Path JAR =
      Path.of("../../bootstrap/target/raftkv.jar").toAbsolutePath().normalize();
  private static final Pattern LISTENS = Pattern.compile("http=127\\.0\\.0\\.1:(\\d+) ");
  private static final Duration TIMEOUT = Duration.ofSeconds(90);

  /** The flags for a JVM that runs for seconds. They halve the processor time of a start. */
  private static final List<String> SHORT_LIVED =
      List.of("-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1");

  private final Process process;
  private final Path out;
  private final Path err;

  private ServerProcess(Process process, Path out, Path err) {
    this.process = process;
    this.out = out;
    this.err = err;
  }

  /** Starts a server on free loopback ports, without waiting until it serves. */
  public static ServerProcess launch(Path folder, String... flags) throws IOException {
    return launch(folder, Map.of(), flags);
  }

  /** Starts a server with additional environment variables, without waiting until it serves. */
  public static ServerProcess launch(Path folder, Map<String, String> environment, String... flags)
      throws IOException {
    List<String> all =
        new ArrayList<>(
            List.of(
                "--server.http-addr=127.0.0.1:0",
                "--server.grpc-addr=127.0.0.1:0",
                "--storage.data-dir=" + folder));
    all.addAll(Arrays.asList(flags));
    List<String> command = Distribution.server();
    command.addAll(all);
    return run(command, environment);
  }

  /** Starts an offline tool, such as {@code verify}. */
  public static ServerProcess tool(String... arguments) throws IOException {
    List<String> command = Distribution.server();
    command.addAll(Arrays.asList(arguments));
    return run(command, Map.of());
  }

  /** Starts {@code raftkv.jar} with the given Java and only these arguments. */
  public static ServerProcess run(Path javaHome, List<String> arguments) throws IOException {
    List<String> command = new ArrayList<>();
    command.add(javaHome.resolve("bin").resolve("java").toString());
    command.addAll(SHORT_LIVED);
    command.add("-jar");
    command.add(JAR.toString());
    command.addAll(arguments);
    return run(command, Map.of());
  }

  /** Starts any command with additional environment variables, but without inherited settings. */
  public static ServerProcess run(List<String> command, Map<String, String> environment)
      throws IOException {
    Path out = Files.createTempFile("raftkv-out", ".log");
    Path err = Files.createTempFile("raftkv-err", ".log");
    ProcessBuilder builder =
        new ProcessBuilder(command)
            .redirectInput(ProcessBuilder.Redirect.from(new File("/dev/null")))
            .redirectOutput(out.toFile())
            .redirectError(err.toFile());
    builder.environment().keySet().removeIf(name -> name.startsWith("RAFTKV_"));
    builder.environment().putAll(environment);
    return new ServerProcess(builder.start(), out, err);
  }

  public static Path javaHome() {
    return Path.of(System.getProperty("java.home"));
  }

  /** Starts a server and waits until it serves. */
  public static ServerProcess start(Path folder, String... flags) throws IOException {
    ServerProcess server = launch(folder, flags);
    server.awaitReady();
    return server;
  }

  /** Waits until the server serves, and returns its HTTP address. */
  public URI awaitReady() {
    return awaitReady(TIMEOUT);
  }

  /**
   * Waits until the server serves, and returns its HTTP address. Servers that start together are
   * slower.
   */
  public URI awaitReady(Duration timeout) {
    long deadline = System.nanoTime() + timeout.toNanos();
    while (System.nanoTime() < deadline) {
      Matcher matcher = LISTENS.matcher(out());
      if (matcher.find()) {
        return URI.create("http://127.0.0.1:" + matcher.group(1));
      }
      if (!process.isAlive()) {
        break;
      }
      pause();
    }
    throw new IllegalStateException(
        "the server did not become ready; it printed: " + out() + err());
  }

  /** Waits while the process runs. Fails if the process ends by itself. */
  public void runFor(Duration time) {
    try {
      if (process.waitFor(time.toMillis(), TimeUnit.MILLISECONDS)) {
        throw new IllegalStateException(
            "the process ended by itself; it printed: " + out() + err());
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException(e);
    }
  }

  /** Waits for ten milliseconds, or until the process ends. */
  private void pause() {
    try {
      process.waitFor(10, TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException(e);
    }
  }

  /** Kills the process with SIGKILL, so that none of its code runs any more. */
  public void killHard() throws InterruptedException {
    process.destroyForcibly();
    process.waitFor();
  }

  /** Stops the process with SIGTERM, and returns its exit code. */
  public int terminate() throws InterruptedException {
    process.destroy();
    return exitCode();
  }

  /** Waits until the process ends, and returns its exit code. */
  public int exitCode() throws InterruptedException {
    if (!process.waitFor(TIMEOUT.toSeconds(), TimeUnit.SECONDS)) {
      throw new IllegalStateException("the process did not end; it printed: " + out() + err());
    }
    return process.exitValue();
  }

  public boolean isRunning() {
    return process.isAlive();
  }

  public long pid() {
    return process.pid();
  }

  public String out() {
    return read(out);
  }

  public String err() {
    return read(err);
  }

  private static String read(Path file) {
    try {
      return Files.readString(file);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void close() throws IOException {
    process.destroyForcibly().onExit().join(); // it holds its folder's lock until then
    Files.deleteIfExists(out);
    Files.deleteIfExists(err);
  }
}
