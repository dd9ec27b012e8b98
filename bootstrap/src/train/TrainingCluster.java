import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;

/**
 * The processes of a training run: three nodes on free ports, of which n1 records, and kvcli.
 * Clusters profit most from a cache, and a standalone server finds nearly all of its classes in it.
 */
final class TrainingCluster {
  /** The longest time for one step. A busy machine may need a hundred times the usual time. */
  static final long STEP_MINUTES = 10;

  /**
   * A recording loads each class by itself, so the JVM would learn to compile the loading of
   * classes first. That takes two seconds, and a server with a cache hardly needs it.
   */
  private static final String NO_LOADING =
      " -XX:CompileCommand=quiet -XX:CompileCommand=exclude,java.lang.ClassLoader::loadClass";

  /** Leaves the processors to the node that records. */
  private static final String LITTLE_COMPILING = "-XX:TieredStopAtLevel=1";

  private final Path dist;
  private final Path work;
  private final TrainingCertificate certificate;
  private final List<String> free = freeAddresses(12);
  private final List<Node> nodes = new ArrayList<>();
  private final List<Process> processes = new CopyOnWriteArrayList<>();

  /** A running server with its addresses. */
  record Node(String id, URI http, String grpc, String etcd, Process process) {}

  /** A failure of the training run, whose message names the cause. */
  static final class Fault extends RuntimeException {
    Fault(String message) {
      super(message);
    }
  }

  /** Starts the nodes, which end with this JVM at the latest. Data and logs go to {@code work}. */
  TrainingCluster(Path dist, Path work) throws IOException {
    this.dist = dist;
    this.work = work;
    Runtime.getRuntime().addShutdownHook(new Thread(this::kill));
    certificate = TrainingCertificate.create(work);
    for (int n = 0; n < 3; n++) {
      nodes.add(startNode(n, LITTLE_COMPILING));
    }
  }

  /** Starts a node. Only n1 and n2 also speak TLS, so n1 has peers of both kinds. */
  private Node startNode(int n, String jvmFlags) throws IOException {
    String id = "n" + (n + 1);
    boolean hasTls = n < 2;
    Process process =
        start(
            id,
            jvmFlags,
            "kvstore",
            "--server.http-addr=" + free.get(3 + n),
            "--server.grpc-addr=" + free.get(6 + n),
            "--etcd.addr=" + free.get(9 + n),
            "--storage.data-dir=" + work.resolve(id),
            "--tls.enabled=" + hasTls,
            "--tls.allow-plain=" + hasTls,
            "--tls.cert-file=" + certificate.certificate(),
            "--tls.ca-file=" + certificate.ca(),
            "--tls.key-file=" + certificate.key(),
            "--raft.enabled",
            "--raft.node-id=" + id,
            "--raft.raft-addr=" + free.get(n),
            "--raft.raft-dir=" + work.resolve(id).resolve("raft"),
            "--raft.initial-cluster=n1=%s,n2=%s,n3=%s"
                .formatted(free.get(0), free.get(1), free.get(2)));
    return new Node(
        id, URI.create("http://" + free.get(3 + n)), free.get(6 + n), free.get(9 + n), process);
  }

  /** Restarts n1 for its recording, which thus includes the reading of a snapshot and a log. */
  void beginRecording() throws IOException, InterruptedException {
    var _ = await("n1", nodes.getFirst().process().destroyForcibly());
    nodes.set(0, startNode(0, recording("raftkv") + NO_LOADING));
  }

  TrainingCertificate certificate() {
    return certificate;
  }

  /** Returns free addresses whose ports are below those that systems give to connections. */
  private static List<String> freeAddresses(int count) {
    List<String> free = new ArrayList<>();
    int first = ThreadLocalRandom.current().nextInt(20_000, 31_000);
    for (int port = first; free.size() < count; port++) {
      try (ServerSocket _ = new ServerSocket(port, 1, InetAddress.ofLiteral("127.0.0.1"))) {
        free.add("127.0.0.1:" + port);
      } catch (IOException e) {
        if (port > first + 1_000) {
          throw new Fault("no port of 127.0.0.1 can be opened: " + e.getMessage());
        }
      }
    }
    return free;
  }

  private static String recording(String cache) {
    return "-XX:AOTMode=record -XX:AOTConfiguration=" + cache + ".conf";
  }

  private Process start(String name, String jvmFlags, String program, String... arguments)
      throws IOException {
    ProcessBuilder builder = new ProcessBuilder(dist.resolve("bin").resolve(program).toString());
    builder.command().addAll(List.of(arguments));
    builder.environment().keySet().removeIf(key -> key.matches("(RAFTKV|KVSTORE|KVCLI)_.*"));
    builder.environment().put(program.equals("kvcli") ? "KVCLI_OPTS" : "KVSTORE_OPTS", jvmFlags);
    builder.directory(work.toFile()).redirectErrorStream(true).redirectOutput(log(name).toFile());
    Process process = builder.start();
    processes.add(process);
    return process;
  }

  private Path log(String name) {
    return work.resolve(name + ".log");
  }

  List<Node> nodes() {
    return nodes;
  }

  /** Fails if a node has ended. */
  void checkAlive() throws IOException {
    for (Node node : nodes) {
      if (!node.process().isAlive()) {
        throw new Fault(ending(node.id(), node.process()));
      }
    }
  }

  /** Records a run of kvcli's shell. Throws an IOException if one of its lines fails. */
  void recordKvCli(String cache, String protocol, String server, String lines)
      throws IOException, InterruptedException {
    String flags = recording(cache) + " -XX:-AOTRecordTraining"; // bin/kvcli uses no profiles
    Process shell =
        start(
            "kvcli",
            flags,
            "kvcli",
            "--server",
            server,
            "--protocol",
            protocol,
            "--timeout=1m",
            "shell");
    try (var input = shell.getOutputStream()) {
      input.write(lines.getBytes(StandardCharsets.UTF_8));
    }
    if (await("kvcli", shell) != 0) {
      throw new IOException(ending("kvcli", shell));
    }
  }

  /** Stops n1, which then writes its recording. It needs the other nodes until it has ended. */
  void endRecording() throws IOException, InterruptedException {
    Process first = nodes.getFirst().process();
    first.destroy();
    if (await("n1", first) != 0) {
      throw new Fault(ending("n1", first));
    }
  }

  private static int await(String name, Process process) throws InterruptedException {
    if (!process.waitFor(STEP_MINUTES, TimeUnit.MINUTES)) {
      throw new Fault(name + " did not end within " + STEP_MINUTES + " minutes");
    }
    return process.exitValue();
  }

  private String ending(String name, Process process) throws IOException {
    List<String> lines = Files.readAllLines(log(name), StandardCharsets.ISO_8859_1);
    return "%s ended with exit code %s%s. Its last lines:%n%s"
        .formatted(
            name,
            process.exitValue(),
            process.exitValue() == 137 ? ": it was killed, perhaps for lack of memory" : "",
            String.join("\n", lines.subList(Math.max(0, lines.size() - 10), lines.size())));
  }

  private void kill() {
    processes.forEach(Process::destroyForcibly);
    processes.forEach(process -> process.onExit().join());
  }
}
