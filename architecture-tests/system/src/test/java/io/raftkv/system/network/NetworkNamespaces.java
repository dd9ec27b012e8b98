package io.raftkv.system.network;

import static org.junit.jupiter.api.Assumptions.abort;

import io.raftkv.system.harness.Shell;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * A network with a network namespace for each node. All namespaces are connected to one bridge.
 * This process always reaches the nodes, while the nodes can be cut off from each other. Needs
 * root. Thread-safe.
 *
 * <pre>
 *   this process -- bridge 198.18.x.1 --+-- 198.18.x.11, a namespace
 *                                       +-- 198.18.x.12, a namespace
 * </pre>
 *
 * <p>All names contain the id of this process. So the next run recognizes and removes what a killed
 * process left behind.
 */
public final class NetworkNamespaces implements NodeNetwork {
  /**
   * The name of a resource lock. Opening and closing a network changes this machine's addresses, at
   * which Chromium cancels its waiting requests ({@code ERR_NETWORK_CHANGED}). So a test class that
   * uses namespaces shares this lock, and one that uses a browser takes it alone.
   */
  public static final String LOCK = "the machine's addresses";

  private static final String MARK = "rkv";
  private static final int HTTP_PORT = 8080;
  private static final int GRPC_PORT = 9090;
  private static final int RAFT_PORT = 7000;
  private static final int FIRST_HOST = 11;
  private static final int SUBNETS = 256;
  private static final AtomicInteger OPENED = new AtomicInteger();

  /** The ways in which packets are lost. */
  public enum Loss {
    /** The sender has no route, so connecting fails at once. */
    ROUTE,
    /** The packets go to a machine that does not exist, and the sender gets no error. */
    SILENCE
  }

  /** A connection on which all packets from one host to another are lost. */
  private record Cut(String from, String to, Loss how) {}

  private final String bridge;
  private final String subnet;
  private final List<String> names = new ArrayList<>();
  private final Set<Cut> cuts = new LinkedHashSet<>();
  private final Thread removal = new Thread(this::removeAll);

  private NetworkNamespaces(String bridge, String subnet) {
    this.bridge = bridge;
    this.subnet = subnet;
    Runtime.getRuntime().addShutdownHook(removal);
  }

  /** Creates the bridge. Skips the test if this is not allowed. */
  public static NetworkNamespaces open() throws IOException {
    String unavailableReason = unavailableReason();
    return unavailableReason.isEmpty()
        ? make()
        : abort("network namespaces need root and ip (iproute2): " + unavailableReason);
  }

  /** Returns why namespaces are not available, or an empty text if they are. */
  public static String unavailableReason() {
    String trial = MARK + ProcessHandle.current().pid() + "t" + OPENED.incrementAndGet();
    try {
      Shell.expect("ip", "netns", "add", trial);
      try {
        Shell.expect("ip", "link", "add", trial, "type", "bridge");
        Shell.expect("ip", "link", "del", trial);
      } finally {
        Shell.expect("ip", "netns", "del", trial);
      }
      return "";
    } catch (IOException e) {
      return String.valueOf(e.getMessage());
    }
  }

  private static NetworkNamespaces make() throws IOException {
    removeLeftoversOfKilledProcesses();
    String taken = Shell.expect("ip", "-o", "-4", "address");
    int number = OPENED.incrementAndGet();
    long pid = ProcessHandle.current().pid();
    for (int i = 0; i < SUBNETS; i++) {
      String subnet = "198.18." + (pid + number + i) % SUBNETS + ".";
      if (!taken.contains(subnet)) {
        NetworkNamespaces made = new NetworkNamespaces(MARK + pid + "b" + number, subnet);
        made.ip(
            "link add " + made.bridge + " type bridge",
            "address add " + subnet + "1/24 dev " + made.bridge,
            "link set " + made.bridge + " up");
        return made;
      }
    }
    throw new IOException("all of 198.18.0.0/16 is taken");
  }

  private static void removeLeftoversOfKilledProcesses() throws IOException {
    for (String line : Shell.expect("ip", "netns", "list").lines().toList()) {
      String name = line.split(" ", 2)[0];
      if (isLeftover(name)) {
        Shell.expect("ip", "netns", "del", name);
      }
    }
    for (String line :
        Shell.expect("ip", "-o", "link", "show", "type", "bridge").lines().toList()) {
      String name = line.split(":? ", 3)[1];
      if (isLeftover(name)) {
        Shell.expect("ip", "link", "del", name);
      }
    }
  }

  /** Returns whether the name belongs to a process that has ended. */
  private static boolean isLeftover(String name) {
    return name.matches(MARK + "\\d+[nbt]\\d+(-\\d+)?")
        && ProcessHandle.of(Long.parseLong(name.substring(MARK.length()).split("\\D", 2)[0]))
            .isEmpty();
  }

  private void ip(String... commands) throws IOException {
    Shell.Result result =
        Shell.run(List.of("ip", "-batch", "-"), String.join("\n", commands) + "\n");
    if (result.exitCode() != 0) {
      throw new IOException("ip: " + result.output() + " in " + List.of(commands));
    }
  }

  private void inside(String name, String command) throws IOException {
    List<String> words = new ArrayList<>(List.of("ip", "-n", name));
    words.addAll(List.of(command.split(" ")));
    Shell.expect(words.toArray(String[]::new));
  }

  @Override
  public synchronized NodeAddresses addresses() throws IOException {
    int number = names.size();
    String name = bridge.replace('b', 'n') + "-" + number;
    String host = subnet + (FIRST_HOST + number);
    String outer = outerLink(number);
    names.add(name);
    Shell.expect("ip", "netns", "add", name);
    ip(
        "link add " + outer + " type veth peer name eth0 netns " + name,
        "link set " + outer + " master " + bridge + " up");
    inside(name, "link set lo up");
    inside(name, "address add " + host + "/24 dev eth0");
    inside(name, "link set eth0 up");
    return new NodeAddresses(
        host, HTTP_PORT, GRPC_PORT, RAFT_PORT, List.of("ip", "netns", "exec", name));
  }

  /** Returns the name of the link from the bridge to a namespace. */
  private String outerLink(int number) {
    return bridge.replace('b', 'v') + number;
  }

  private String name(String host) {
    return names.get(Integer.parseInt(host.substring(subnet.length())) - FIRST_HOST);
  }

  /** Loses all packets from one host to the other. Packets in the other direction still arrive. */
  public synchronized void cutOneWay(String from, String to, Loss how) throws IOException {
    boolean isCut = cuts.stream().anyMatch(cut -> cut.from.equals(from) && cut.to.equals(to));
    if (!isCut) {
      inside(
          name(from),
          switch (how) {
            case ROUTE -> "route add blackhole " + to;
            case SILENCE -> "neighbour replace " + to + " lladdr 02:00:00:00:00:01 dev eth0";
          });
      cuts.add(new Cut(from, to, how));
    }
  }

  /** Loses all packets between the two hosts. */
  public void cut(String one, String other, Loss how) throws IOException {
    cutOneWay(one, other, how);
    cutOneWay(other, one, how);
  }

  /** Ends the loss of packets between all hosts. */
  public synchronized void heal() throws IOException {
    for (Cut cut : List.copyOf(cuts)) {
      inside(
          name(cut.from),
          switch (cut.how) {
            case ROUTE -> "route del blackhole " + cut.to;
            case SILENCE -> "neighbour del " + cut.to + " dev eth0";
          });
      cuts.remove(cut);
    }
  }

  private synchronized void removeAll() {
    List<String> failures = new ArrayList<>();
    for (int number = 0; number < names.size(); number++) {
      // The kernel removes a namespace's own links some time after the command has ended.
      remove(failures, "ip", "link", "del", outerLink(number));
      remove(failures, "ip", "netns", "del", names.get(number));
    }
    names.clear();
    remove(failures, "ip", "link", "del", bridge);
    if (!failures.isEmpty()) {
      throw new IllegalStateException("could not remove: " + failures);
    }
  }

  private static void remove(List<String> failures, String... command) {
    try {
      Shell.expect(command);
    } catch (IOException e) {
      failures.add(String.valueOf(e.getMessage()));
    }
  }

  @Override
  public void close() {
    Runtime.getRuntime().removeShutdownHook(removal);
    removeAll();
  }
}
