package io.raftkv.benchmarks.cluster;

import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** The processes of one server or of a cluster, and what they cost. For use by one thread. */
public abstract class Processes implements AutoCloseable {
  /** The time in which a node must start or end. */
  static final Duration NODE_TIMEOUT = Duration.ofSeconds(90);

  /** The pause between two checks whether a node has started. */
  static final Duration POLL = Duration.ofMillis(20);

  private final Path folder;
  private final int count;
  private final List<Process> processes = new ArrayList<>();
  private final ThreadCounter compilers = ThreadCounter.compilerMillis();
  private final ThreadCounter wakeUps = ThreadCounter.wakeUps();
  private Map<String, String> variables = Map.of();
  private Duration cpuOfEnded = Duration.ZERO;

  /** Starts nothing. The folder is for the nodes' data and logs. */
  Processes(Path folder, int count) {
    this.folder = folder;
    this.count = count;
  }

  /** Returns whether the node takes requests. Throws if it cannot be reached. */
  abstract boolean serves(int node) throws IOException, InterruptedException;

  /**
   * Starts all nodes, with their data if they have run before. Returns the time until all serve.
   */
  public Duration timeStart() throws IOException, InterruptedException {
    long began = System.nanoTime();
    launchAll();
    for (int node = 0; node < count; ) {
      if (answersAndServes(node)) {
        node++;
      } else if (System.nanoTime() - began > NODE_TIMEOUT.toNanos()) {
        throw new IOException(name() + " does not serve after " + NODE_TIMEOUT);
      } else {
        checkAlive();
        Thread.sleep(POLL);
      }
    }
    return Duration.ofNanos(System.nanoTime() - began);
  }

  private boolean answersAndServes(int node) throws InterruptedException {
    try {
      return serves(node);
    } catch (IOException notYet) {
      return false;
    }
  }

  /** Returns the name of the kind of server, for tables. */
  abstract String name();

  /** Returns the command that starts a node. */
  abstract List<String> command(int node);

  public final int count() {
    return count;
  }

  /** Sets further variables in the environment of the nodes that start from now on. */
  public void environment(Map<String, String> variables) {
    this.variables = variables;
  }

  /** Starts all nodes with more variables in their environment, and does not wait for them. */
  void launchAll(Map<String, String> variables) throws IOException {
    environment(variables);
    launchAll();
  }

  /** Starts all nodes as before, and does not wait for them. */
  void launchAll() throws IOException {
    processes.clear();
    for (int node = 0; node < count(); node++) {
      processes.add(launch(node, List.of(), variables));
    }
  }

  /** Starts a node that has ended, and does not wait for it. */
  void launchAgain(int node) throws IOException {
    processes.set(node, launch(node, List.of(), variables));
  }

  /** Starts a node's process with more flags and variables, and does not wait for the node. */
  Process launch(int node, List<String> flags, Map<String, String> variables) throws IOException {
    Files.createDirectories(folder);
    ProcessBuilder builder =
        new ProcessBuilder(Stream.concat(command(node).stream(), flags.stream()).toList())
            .redirectErrorStream(true)
            .redirectOutput(Redirect.appendTo(logOf(node).toFile()));
    builder.environment().keySet().removeIf(name -> name.matches("(RAFTKV|ETCD)_.*"));
    builder.environment().putAll(variables);
    return builder.start();
  }

  private Path logOf(int node) {
    return folder.resolve(nameOf(node) + ".log");
  }

  /** Fails if a node has ended. The message holds the node's log. */
  public void checkAlive() throws IOException {
    for (int node = 0; node < count(); node++) {
      if (!processes.get(node).isAlive()) {
        throw new IllegalStateException(name() + " ended: " + Files.readString(logOf(node)));
      }
    }
  }

  /** Stops a node with SIGTERM, and waits for its end. */
  public void stop(int node) throws IOException, InterruptedException {
    end(List.of(processes.get(node)), Process::destroy);
  }

  /** Kills a node, and waits for its end. */
  void crash(int node) throws IOException, InterruptedException {
    end(List.of(processes.get(node)), Process::destroyForcibly);
  }

  /** Kills all nodes at once, and waits for their end. */
  public void crashAll() throws IOException, InterruptedException {
    end(processes, Process::destroyForcibly);
  }

  /**
   * Ends processes and keeps their processor time, including that of the shutdown. Linux adds this
   * time to the parent's counter, so no other child process may end meanwhile.
   */
  private void end(List<Process> ending, Consumer<Process> signal)
      throws IOException, InterruptedException {
    checkAlive();
    double before = CpuClock.childrenSeconds();
    ending.forEach(signal);
    for (Process process : ending) {
      if (!process.waitFor(NODE_TIMEOUT)) {
        throw new IllegalStateException(name() + " has not ended within " + NODE_TIMEOUT);
      }
    }
    double seconds = CpuClock.childrenSeconds() - before;
    cpuOfEnded = cpuOfEnded.plusMillis(Math.round(seconds * 1e3));
  }

  /** Lets the servers run for this time. */
  void runFor(Duration time) throws InterruptedException {
    if (processes.getFirst().waitFor(time)) {
      throw new IllegalStateException(name() + " has ended");
    }
  }

  /** Returns the processor time of all nodes, including their processes before a restart. */
  public Duration cpu() {
    return processes.stream()
        .map(process -> process.info().totalCpuDuration().orElse(Duration.ZERO))
        .reduce(cpuOfEnded, Duration::plus);
  }

  /** Returns the part of {@link #cpu} that JIT compilers used. All nodes must be running. */
  public Duration compilerCpu() throws IOException {
    return Duration.ofMillis(compilers.read(processes));
  }

  /** Returns the voluntary context switches of all nodes, which must be running. */
  public double wakeUps() throws IOException {
    return (double) wakeUps.read(processes);
  }

  /** Returns the resident memory of all nodes. */
  public long residentBytes() throws IOException {
    return 1024 * status("VmRSS:").getSum();
  }

  /** Returns the most memory that any node has had resident since its start. */
  public long peakResidentBytes() throws IOException {
    return 1024 * status("VmHWM:").getMax();
  }

  /** Returns the mean number of a node's threads in the operating system. */
  long threads() throws IOException {
    return Math.round(status("Threads:").getAverage());
  }

  private LongSummaryStatistics status(String field) throws IOException {
    LongSummaryStatistics nodes = new LongSummaryStatistics();
    for (Process process : processes) {
      nodes.accept(
          Files.readAllLines(Path.of("/proc/" + process.pid() + "/status")).stream()
              .filter(line -> line.startsWith(field))
              .mapToLong(line -> Long.parseLong(line.replaceAll("\\D", "")))
              .findFirst()
              .orElseThrow());
    }
    return nodes;
  }

  /** Returns the size of the objects in a node's JVM after a full collection. */
  public long liveHeapBytes(int node) throws InterruptedException {
    String jcmd = Path.of(System.getProperty("java.home"), "bin/jcmd").toString();
    String pid = Long.toString(processes.get(node).pid());
    String histogram = Program.output(List.of(jcmd, pid, "GC.class_histogram")).strip();
    return Long.parseLong(histogram.substring(histogram.lastIndexOf(' ') + 1));
  }

  public List<Long> pids() {
    return processes.stream().map(Process::pid).toList();
  }

  String nameOf(int node) {
    return "n" + (node + 1);
  }

  public Path folder() {
    return folder;
  }

  /** Ends all nodes at once, without the transfers of leadership that a stop tries. */
  public void kill() {
    processes.forEach(Process::destroyForcibly);
  }

  /** Stops all nodes with SIGTERM, and after a minute with SIGKILL. */
  @Override
  public void close() {
    processes.forEach(Process::destroy);
    for (Process process : processes) {
      try {
        if (process.waitFor(1, TimeUnit.MINUTES)) {
          continue;
        }
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
      process.destroyForcibly();
    }
  }
}
