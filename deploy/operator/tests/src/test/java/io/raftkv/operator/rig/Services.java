package io.raftkv.operator.rig;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.ServicePort;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * The stand-in for the cluster's DNS and for kube-proxy. All pods share one hosts file. As in
 * Kubernetes, only new connections follow a change: an open connection stays with its pod.
 */
final class Services implements AutoCloseable {
  private static final int CONNECT_MILLIS = 2000;

  /** A port of a Service, which is named by its key in the cache. */
  private record Listener(String service, String address, int port) {}

  private final Cache cache;
  private final Network network;
  private final Path folder;
  private final Map<Listener, ServerSocket> listeners = new HashMap<>();
  private final AtomicInteger turn = new AtomicInteger();
  private String hosts = "";

  Services(Cache cache, Network network, Path folder) throws IOException {
    this.cache = cache;
    this.network = network;
    this.folder = Files.createDirectories(folder);
  }

  /** Returns the folder with the file {@code hosts}. */
  Path folder() {
    return folder;
  }

  /** Brings the hosts file and the listening sockets up to date. */
  synchronized void reconcile() throws IOException {
    Set<String> lines = new TreeSet<>(Set.of("127.0.0.1 localhost"));
    Set<Listener> wanted = new HashSet<>();
    for (Service service : cache.services().list()) {
      String name = service.getMetadata().getName();
      String domain = name + "." + service.getMetadata().getNamespace();
      String address = service.getSpec().getClusterIP();
      if ("None".equals(address)) {
        for (Pod pod : endpoints(service)) {
          lines.add(line(pod.getStatus().getPodIP(), domain));
          if (name.equals(pod.getSpec().getSubdomain()) && pod.getSpec().getHostname() != null) {
            lines.add(line(pod.getStatus().getPodIP(), pod.getSpec().getHostname() + "." + domain));
          }
        }
      } else if (!service.getSpec().getSelector().isEmpty()) {
        lines.add(line(address, domain));
        for (ServicePort port : service.getSpec().getPorts()) {
          wanted.add(new Listener(cache.services().getKey(service), address, port.getPort()));
        }
      }
    }
    for (Pod pod : cache.pods().list()) {
      if (pod.getStatus().getPodIP() != null) {
        lines.add(pod.getStatus().getPodIP() + " " + pod.getMetadata().getName());
      }
    }
    String text = String.join("\n", lines) + "\n";
    if (!text.equals(hosts)) {
      Folders.replace(folder.resolve("hosts"), text);
      hosts = text;
    }
    listen(wanted);
  }

  /** Returns whether the hosts file has the address yet. */
  synchronized boolean knows(String address) {
    return hosts.contains(address + " ");
  }

  private static String line(String address, String name) {
    return address + " " + name + ".svc.cluster.local " + name + ".svc " + name;
  }

  private void listen(Set<Listener> wanted) throws IOException {
    for (var open : Map.copyOf(listeners).entrySet()) {
      if (!wanted.contains(open.getKey())) {
        listeners.remove(open.getKey());
        open.getValue().close();
      }
    }
    for (Listener listener : wanted) {
      if (!listeners.containsKey(listener)) {
        ServerSocket socket = network.listen(listener.address, listener.port);
        listeners.put(listener, socket);
        Thread.startVirtualThread(() -> accept(listener, socket));
      }
    }
  }

  private List<Pod> endpoints(Service service) {
    boolean all = Boolean.TRUE.equals(service.getSpec().getPublishNotReadyAddresses());
    var selector = service.getSpec().getSelector().entrySet();
    return cache.pods().list().stream()
        .filter(
            pod -> pod.getMetadata().getNamespace().equals(service.getMetadata().getNamespace()))
        .filter(pod -> pod.getMetadata().getLabels().entrySet().containsAll(selector))
        .filter(pod -> pod.getStatus().getPodIP() != null)
        .filter(pod -> all || Rig.isReady(pod))
        .toList();
  }

  private void accept(Listener listener, ServerSocket socket) {
    try {
      while (true) {
        Socket client = socket.accept();
        Thread.startVirtualThread(() -> forward(listener, client));
      }
    } catch (IOException _) {
      // The Service was deleted, or the test has ended.
    }
  }

  private void forward(Listener listener, Socket client) {
    try (client;
        Socket server = new Socket()) {
      server.connect(choose(listener), CONNECT_MILLIS);
      server.setTcpNoDelay(true);
      client.setTcpNoDelay(true);
      CompletableFuture<Void> requests =
          CompletableFuture.runAsync(() -> copy(client, server), Thread::startVirtualThread);
      copy(server, client);
      requests.join();
    } catch (IOException _) {
      // The client sees that its connection is closed.
    }
  }

  private InetSocketAddress choose(Listener listener) throws IOException {
    Service service = cache.services().getByKey(listener.service);
    List<Pod> pods = service == null ? List.of() : endpoints(service);
    if (service != null && !pods.isEmpty()) {
      Pod pod = pods.get(Math.floorMod(turn.getAndIncrement(), pods.size()));
      for (ServicePort port : service.getSpec().getPorts()) {
        if (port.getPort() == listener.port) {
          return new InetSocketAddress(
              InetAddress.ofLiteral(pod.getStatus().getPodIP()),
              Probes.port(pod, port.getTargetPort()));
        }
      }
    }
    throw new IOException(listener + " has no ready pod");
  }

  private static void copy(Socket from, Socket to) {
    try {
      try {
        from.getInputStream().transferTo(to.getOutputStream());
      } finally {
        to.shutdownOutput();
      }
    } catch (IOException _) {
      // One side has reset the connection, and the other side sees its end.
    }
  }

  @Override
  public synchronized void close() throws IOException {
    listen(Set.of());
  }
}
