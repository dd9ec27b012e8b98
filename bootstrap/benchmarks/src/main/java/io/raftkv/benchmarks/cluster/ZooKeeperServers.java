package io.raftkv.benchmarks.cluster;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.File;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * A ZooKeeper ensemble with the settings of its sample file and the heap of its start script. It
 * runs on this JVM's Java, from the jars of this JVM's class path, and writes no log.
 */
public final class ZooKeeperServers extends Processes {
  /** The jars that a server needs. Those of RaftKV would slow its start. */
  private static final Pattern JARS =
      Pattern.compile("(zookeeper|netty|slf4j-api|metrics-core|snappy-java|commons-io)-.*");

  private static final int ANSWER_MILLIS = 1_000;

  private final int[] clientPorts;

  /** Writes the nodes' settings, but starts nothing. */
  public ZooKeeperServers(Path folder, int count) throws IOException {
    super(folder, count);
    clientPorts = new int[count];
    StringBuilder members = new StringBuilder();
    for (int node = 0; node < count; node++) {
      clientPorts[node] = FreePort.find();
      members.append("server." + (node + 1) + "=127.0.0.1:");
      members.append(FreePort.find() + ":" + FreePort.find() + "\n");
    }
    for (int node = 0; node < count; node++) {
      Path data = Files.createDirectories(settingsOf(node).getParent());
      Files.writeString(data.resolve("myid"), Integer.toString(node + 1));
      Files.writeString(
          settingsOf(node),
          String.join(
              "\n",
              "tickTime=2000",
              "initLimit=10",
              "syncLimit=5",
              "admin.enableServer=false",
              "dataDir=" + data.toAbsolutePath(),
              "clientPortAddress=127.0.0.1",
              "clientPort=" + clientPorts[node],
              members));
    }
  }

  private Path settingsOf(int node) {
    return folder().resolve(nameOf(node)).resolve("zoo.cfg");
  }

  @Override
  String name() {
    return "ZooKeeper";
  }

  @Override
  List<String> command(int node) {
    String jars =
        Arrays.stream(System.getProperty("java.class.path").split(File.pathSeparator))
            .filter(jar -> JARS.matcher(new File(jar).getName()).matches())
            .collect(Collectors.joining(File.pathSeparator));
    return List.of(
        Path.of(System.getProperty("java.home"), "bin/java").toString(),
        "-Xmx1000m",
        "-cp",
        jars,
        "org.apache.zookeeper.server.quorum.QuorumPeerMain",
        settingsOf(node).toAbsolutePath().toString());
  }

  @Override
  boolean serves(int node) throws IOException {
    return status(node).contains("\nMode: ");
  }

  /** Returns the number of the node that leads. */
  public int leader() throws IOException {
    for (int node = 0; node < count(); node++) {
      if (status(node).contains("\nMode: leader")) {
        return node;
      }
    }
    throw new IOException("ZooKeeper has no leader");
  }

  private String status(int node) throws IOException {
    try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), clientPorts[node])) {
      socket.setSoTimeout(ANSWER_MILLIS);
      socket.getOutputStream().write("srvr".getBytes(US_ASCII));
      return new String(socket.getInputStream().readAllBytes(), US_ASCII);
    }
  }

  /** Returns the host and the port of a node for clients. */
  public String clientAddress(int node) {
    return "127.0.0.1:" + clientPorts[node];
  }
}
