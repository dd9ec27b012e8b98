package io.raftkv.operator.rig;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.invoke.MethodHandle;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The network of the rig's Kubernetes cluster: a bridge, and a network namespace for each host. No
 * namespace has a route to anything else. Thread-safe.
 *
 * <pre>
 *   this process -- bridge 198.19.x.1 --+-- .2, the control plane, and .128/25, the Services
 *                                       +-- .10 to .127, a namespace for each pod
 * </pre>
 *
 * <p>All names contain the id of this process. So the next run recognizes and removes what a killed
 * process left behind.
 */
final class Network implements AutoCloseable {
  private static final Pattern NAME = Pattern.compile("\\brko(\\d+)(b|n\\d+)\\b");
  private static final long PID = ProcessHandle.current().pid();
  private static final String BRIDGE = "rko" + PID + "b";
  private static final int CONTROL_PLANE = 2;
  private static final int FIRST_POD = 10;
  private static final int SERVICES = 128;

  /** A network namespace with one address. Its link to the bridge has the same name. */
  record Host(String name, String address) {
    /** Returns a command line that runs the command in this namespace. */
    List<String> inside(List<String> command) {
      List<String> all = new ArrayList<>(List.of("nsenter", "--net=/run/netns/" + name));
      all.addAll(command);
      return all;
    }
  }

  private final String subnet;
  private final Set<Host> hosts = new HashSet<>();
  private int nextPod = FIRST_POD;

  Network() throws IOException {
    removeLeftovers();
    String taken = Programs.run("ip", "-o", "-4", "address");
    long number = PID;
    while (taken.contains("198.19." + number % 256 + ".")) {
      if (++number == PID + 256) {
        throw new IOException("all of 198.19.0.0/16 is taken");
      }
    }
    subnet = "198.19." + number % 256 + ".";
  }

  /** Creates the bridge and the namespace of the control plane. */
  synchronized void open() throws IOException {
    ip(
        List.of("ip"),
        "link add " + BRIDGE + " address " + hardwareAddress(1) + " type bridge",
        "address add " + subnet + "1/24 dev " + BRIDGE,
        "link set " + BRIDGE + " up");
    Host host = add(CONTROL_PLANE);
    ip(host.inside(List.of("ip")), "route add local " + serviceRange() + " dev lo");
  }

  private static void removeLeftovers() throws IOException {
    Matcher names =
        NAME.matcher(Programs.run("ip", "netns", "list") + Programs.run("ip", "-o", "link"));
    Set<String> seen = new HashSet<>();
    while (names.find()) {
      if (ProcessHandle.of(Long.parseLong(names.group(1))).isEmpty() && seen.add(names.group())) {
        remove(names.group());
      }
    }
  }

  /** Removes the link and the namespace with this name, and ends the namespace's processes. */
  private static void remove(String name) throws IOException {
    if (Programs.run("ip", "-o", "link").matches("(?s).*: " + name + "[:@].*")) {
      Programs.run("ip", "link", "del", name);
    }
    if (Programs.run("ip", "netns", "list").matches("(?s).*\\b" + name + "\\b.*")) {
      Programs.run("ip", "netns", "pids", name)
          .lines()
          .map(Long::parseLong)
          .filter(pid -> pid != PID)
          .forEach(pid -> ProcessHandle.of(pid).ifPresent(ProcessHandle::destroyForcibly));
      Programs.run("ip", "netns", "del", name);
    }
  }

  private static void ip(List<String> program, String... commands) throws IOException {
    List<String> words = new ArrayList<>(program);
    words.addAll(List.of("-batch", "-"));
    Programs.run(Programs.builder(words), String.join("\n", commands) + "\n");
  }

  /** Returns the same hardware address for each use of an IP address, so no neighbour is stale. */
  private static String hardwareAddress(int number) {
    return "02:00:00:00:00:%02x".formatted(number);
  }

  private Host host(int number) {
    return new Host("rko" + PID + "n" + number, subnet + number);
  }

  private Host add(int number) throws IOException {
    Host host = host(number);
    hosts.add(host);
    ip(
        List.of("ip"),
        "netns add " + host.name,
        "link add %s type veth peer name eth0 address %s netns %s"
            .formatted(host.name, hardwareAddress(number), host.name),
        "link set " + host.name + " master " + BRIDGE + " up");
    ip(
        host.inside(List.of("ip")),
        "link set lo up",
        "address add " + host.address + "/24 dev eth0",
        "link set eth0 up");
    return host;
  }

  Host controlPlane() {
    return host(CONTROL_PLANE);
  }

  String serviceRange() {
    return subnet + SERVICES + "/25";
  }

  /** Creates the namespace of a pod. As in Kubernetes, a replaced pod gets another address. */
  synchronized Host addPod() throws IOException {
    for (int tries = FIRST_POD; tries < SERVICES; tries++) {
      int number = nextPod;
      nextPod = number + 1 == SERVICES ? FIRST_POD : number + 1;
      if (!hosts.contains(host(number))) {
        return add(number);
      }
    }
    throw new IOException("all addresses for pods are taken");
  }

  synchronized void removePod(Host host) throws IOException {
    remove(host.name);
    hosts.remove(host);
  }

  /** Listens at the address of a Service, in the namespace of the control plane. */
  ServerSocket listen(String address, int port) throws IOException {
    CompletableFuture<ServerSocket> socket = new CompletableFuture<>();
    // A socket stays in the namespace of the thread that created it.
    Thread.ofPlatform()
        .start(
            () -> {
              try {
                enter(controlPlane());
                socket.complete(new ServerSocket(port, 0, InetAddress.ofLiteral(address)));
              } catch (Throwable e) {
                socket.completeExceptionally(e);
              }
            });
    try {
      return socket.join();
    } catch (CompletionException e) {
      throw new IOException("cannot listen at " + address + ":" + port + ": " + e.getCause(), e);
    }
  }

  /** Moves the current thread into the host's namespace. */
  private static void enter(Host host) throws Throwable {
    MethodHandle open = function("open", FunctionDescriptor.of(JAVA_INT, ADDRESS, JAVA_INT));
    MethodHandle setns = function("setns", FunctionDescriptor.of(JAVA_INT, JAVA_INT, JAVA_INT));
    MethodHandle close = function("close", FunctionDescriptor.ofVoid(JAVA_INT));
    try (Arena arena = Arena.ofConfined()) {
      int file = (int) open.invokeExact(arena.allocateFrom("/run/netns/" + host.name), 0);
      int result = (int) setns.invokeExact(file, 0);
      close.invokeExact(file);
      if (result != 0) {
        throw new IOException("cannot enter the namespace " + host.name);
      }
    }
  }

  @SuppressWarnings("restricted") // Java has no API for namespaces.
  private static MethodHandle function(String name, FunctionDescriptor descriptor) {
    Linker linker = Linker.nativeLinker();
    return linker.downcallHandle(linker.defaultLookup().findOrThrow(name), descriptor);
  }

  @Override
  public synchronized void close() throws IOException {
    for (Host host : hosts) {
      remove(host.name);
    }
    hosts.clear();
    remove(BRIDGE);
  }
}
