package io.raftkv.system.harness;

import io.raftkv.bootstrap.inprocess.InProcessNode;
import io.raftkv.system.network.NodeNetwork;
import io.raftkv.testkit.LoopbackPort;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A node, which may run or not. Its name, addresses and folders stay the same over all its
 * processes, whose output goes to one file. Any thread may use its client and read its properties;
 * only one thread at a time may do more.
 *
 * <p>A node may run in the JVM of the tests instead. It can then be started, stopped and killed,
 * but it takes no other signal, and has no log of its own.
 */
public final class ClusterNode implements AutoCloseable {
  private static final String NOTE = "=== ";
  private static final Pattern START = Pattern.compile("(?m)^" + NOTE + "\\S+ start ");
  private static final Duration TIMEOUT = Duration.ofSeconds(30);
  private static final int LOG_LINES = 60;

  private static final Set<Process> RUNNING = ConcurrentHashMap.newKeySet();

  static {
    Runtime.getRuntime()
        .addShutdownHook(new Thread(() -> RUNNING.forEach(Process::destroyForcibly)));
  }

  private final String name;
  private final NodeNetwork.NodeAddresses addresses;
  private final Path folder;
  private final Path log;
  private boolean inProcess;
  private boolean isInProgram;
  private volatile NodeClient client;
  private List<String> flags = List.of();
  private volatile @Nullable Process process;
  private volatile @Nullable InProcessNode local;
  private volatile boolean paused;
  private int etcdPort;
  private Map<String, String> environment = Map.of();
  private Path distribution = Distribution.FOLDER;

  ClusterNode(
      String name,
      NodeNetwork.NodeAddresses addresses,
      Path parent,
      HttpClient http,
      String scheme,
      boolean inProcess) {
    this.inProcess = inProcess;
    this.name = name;
    this.addresses = addresses;
    this.folder = parent.resolve(name);
    this.log = parent.resolve(name + ".log");
    this.client = new NodeClient(http, URI.create(scheme + "://" + addresses.httpAddress()));
  }

  public String name() {
    return name;
  }

  public NodeNetwork.NodeAddresses addresses() {
    return addresses;
  }

  public NodeClient client() {
    return client;
  }

  /** Makes the client send these headers with every request, names and values in turn. */
  public void identify(String... headers) {
    client = client.with(headers);
  }

  /** Returns the node's folder, which contains {@code raft} and {@code data}. */
  public Path folder() {
    return folder;
  }

  /** Makes the node serve the API of etcd, too, from its next start on. */
  public void serveEtcd() {
    etcdPort = LoopbackPort.next();
  }

  /** Makes the node run the distribution in this folder from its next start on. */
  public void install(Path newDistribution) {
    distribution = newDistribution;
  }

  /** Gives the node's process these further variables from its next start on. */
  public void environment(Map<String, String> variables) {
    environment = variables;
  }

  /** Sets whether the node runs in the JVM of the tests from its next start on. */
  public void inProcess(boolean here) {
    inProcess = here;
  }

  /** Makes the node a member inside a {@link MemberHost} from its next start on. */
  public void runInProgram() {
    isInProgram = true;
  }

  /** Returns the address for clients of etcd, {@code host:port}. */
  public String etcdAddress() {
    return addresses.host() + ":" + etcdPort;
  }

  /**
   * Starts the node with these flags besides those for its addresses and folders. Does not wait
   * until the node is ready.
   */
  public void start(List<String> newFlags) throws IOException {
    if (isRunning()) {
      throw new IllegalStateException(name + " runs already");
    }
    flags = List.copyOf(newFlags);
    List<String> command = new ArrayList<>();
    command.add("--server.http-addr=" + addresses.httpAddress());
    command.add("--server.grpc-addr=" + addresses.grpcAddress());
    command.add("--storage.data-dir=" + folder.resolve("data"));
    if (etcdPort != 0) {
      command.add("--etcd.addr=" + etcdAddress());
    }
    command.addAll(flags);
    Files.createDirectories(folder);
    local = null;
    if (inProcess) {
      local = InProcessServer.node(command);
      return;
    }
    command.addAll(
        0,
        isInProgram
            ? MemberHost.command()
            : Distribution.serverOf(distribution, "-Xmx256m")); // three nodes share a machine
    command.addAll(0, addresses.prefix());
    note("start " + String.join(" ", command));
    ProcessBuilder builder =
        new ProcessBuilder(command)
            .redirectErrorStream(true)
            .redirectInput(ProcessBuilder.Redirect.from(new File("/dev/null")))
            .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()));
    builder.environment().keySet().removeIf(variable -> variable.startsWith("RAFTKV_"));
    builder.environment().putAll(environment);
    Process started = builder.start();
    RUNNING.removeIf(earlier -> !earlier.isAlive());
    RUNNING.add(started);
    paused = false;
    process = started;
  }

  /** Returns the flags of the last start. */
  public List<String> flags() {
    return flags;
  }

  /** Starts the node with the flags of its last start. */
  public void restart() throws IOException {
    start(flags);
  }

  public boolean isRunning() {
    Process current = process;
    InProcessNode node = local;
    return node != null ? node.isRunning() : current != null && current.isAlive();
  }

  /** Returns whether the node runs and is not paused. */
  boolean isUp() {
    return isRunning() && !paused;
  }

  private Process running() {
    Process current = process;
    if (current == null) {
      throw new IllegalStateException(name + " has no process");
    }
    return current;
  }

  /** Kills the node with SIGKILL, and waits for its end. */
  public void kill() throws IOException {
    note("kill");
    InProcessNode node = local;
    if (node != null) {
      node.close();
      return;
    }
    Process current = running();
    current.destroyForcibly();
    await(current);
  }

  /** Stops the node with SIGTERM, and returns its exit code. */
  public int stop() throws IOException {
    note("stop");
    InProcessNode node = local;
    if (node != null) {
      node.stop();
      return 0;
    }
    running().destroy();
    return exitCode();
  }

  /** Waits until the node ends by itself, and returns its exit code. */
  public int exitCode() throws IOException {
    Process current = running();
    await(current);
    return current.exitValue();
  }

  private void await(Process current) throws IOException {
    try {
      if (!current.waitFor(TIMEOUT.toSeconds(), TimeUnit.SECONDS)) {
        throw new AssertionError(name + " does not end; it printed:\n" + logTail());
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException(e);
    }
  }

  /** Pauses the node with SIGSTOP. Its connections stay open. */
  public void pause() throws IOException {
    note("pause");
    signal("STOP");
    paused = true;
  }

  /** Resumes the node with SIGCONT. */
  public void resume() throws IOException {
    note("resume");
    signal("CONT");
    paused = false;
  }

  public boolean isPaused() {
    return paused;
  }

  private void signal(String signal) throws IOException {
    Shell.expect("sh", "-c", "kill -" + signal + " " + running().pid());
  }

  /** Deletes the node's folder, as if it had a new disk. The node must not run. */
  public void wipe() throws IOException {
    note("wipe");
    if (isRunning()) {
      throw new IllegalStateException(name + " runs");
    }
    delete(folder);
  }

  public static void delete(Path tree) throws IOException {
    if (Files.exists(tree)) {
      try (Stream<Path> files = Files.walk(tree)) {
        for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
          Files.delete(file);
        }
      }
    }
  }

  /** Writes a line about the test's own actions to the node's log. */
  private void note(String what) throws IOException {
    Files.writeString(
        log,
        NOTE + java.time.Instant.now() + " " + what + "\n",
        StandardOpenOption.CREATE,
        StandardOpenOption.APPEND);
  }

  /** Returns the output of all the node's processes. */
  public String log() {
    if (inProcess) {
      throw new IllegalStateException(name + " has no log of its own");
    }
    return read(log);
  }

  private static String read(Path file) {
    try {
      return Files.exists(file) ? Files.readString(file) : "";
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns the node's output since its last start. */
  public String logOfLastStart() {
    String all = log();
    int last = 0;
    for (Matcher start = START.matcher(all); start.find(); ) {
      last = start.start(); // the node's messages mention starts, too
    }
    return all.substring(last);
  }

  /**
   * Returns whether the node has printed nothing since its last start. Then its own code has not
   * run yet.
   */
  public boolean isSilent() {
    return logOfLastStart().lines().allMatch(line -> line.startsWith(NOTE));
  }

  /** Returns the end of the node's output, for messages. */
  public String logTail() {
    Path file = inProcess ? InProcessServer.LOG : log;
    List<String> lines = read(file).lines().toList();
    return "--- "
        + file
        + ", its end:\n"
        + String.join("\n", lines.subList(Math.max(0, lines.size() - LOG_LINES), lines.size()));
  }

  /** Kills the node's process if it runs. */
  @Override
  public void close() throws IOException {
    if (isRunning()) {
      kill();
    }
  }

  @Override
  public String toString() {
    return name;
  }

  /**
   * Returns the log's lines that raise an alarm, since the last start. A slow node does not count:
   * on a machine that is shared with other tests, that alarm may be true.
   */
  public List<String> raisedAlarms() {
    return logOfLastStart()
        .lines()
        .filter(line -> line.matches(".*\\(alarm (?!node_slow)\\w+\\).*"))
        .toList();
  }
}
