package io.raftkv.bootstrap.doctor;

import io.raftkv.bootstrap.config.Configuration;
import io.raftkv.bootstrap.config.EtcdSettings;
import io.raftkv.bootstrap.config.HostPort;
import io.raftkv.bootstrap.config.MemberSettings;
import io.raftkv.bootstrap.config.Settings;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.IntFunction;

/** The check of the server's addresses: whether it can listen on them, or already does. */
final class PortsCheck implements Check {
  /** The resolver of host names. */
  interface Names {
    /** Returns the address that a server with this host listens on. */
    InetAddress resolve(String host) throws UnknownHostException;
  }

  private final Configuration settings;
  private final RunningNodes runningNodes;
  private final Names names;
  private final IntFunction<Optional<ListeningProcesses.Owner>> listening;

  /**
   * Creates a check of the configuration's addresses.
   *
   * @param listening returns the process that listens on a port, if it can be found
   */
  PortsCheck(
      Configuration configuration,
      RunningNodes runningNodes,
      Names names,
      IntFunction<Optional<ListeningProcesses.Owner>> listening) {
    this.settings = configuration;
    this.runningNodes = runningNodes;
    this.names = names;
    this.listening = listening;
  }

  @Override
  public List<Finding> check() {
    Map<String, HostPort> addresses = new LinkedHashMap<>();
    if (settings.value(Settings.ENABLE_HTTP)) {
      addresses.put(Settings.HTTP_ADDR.name(), settings.value(Settings.HTTP_ADDR));
    }
    if (settings.value(Settings.ENABLE_GRPC)) {
      addresses.put(Settings.GRPC_ADDR.name(), settings.value(Settings.GRPC_ADDR));
    }
    settings
        .value(Settings.ETCD_ADDR)
        .filter(_ -> settings.value(EtcdSettings.LISTEN_URLS).isEmpty())
        .ifPresent(hostPort -> addresses.put(Settings.ETCD_ADDR.name(), hostPort));
    for (var urls :
        List.of(EtcdSettings.LISTEN_URLS, EtcdSettings.HTTP_URLS, EtcdSettings.METRICS_URLS)) {
      settings.value(urls).stream()
          .filter(url -> !url.isUnix())
          .forEach(url -> addresses.put(urls.name() + " " + url, url.address()));
    }
    if (settings.value(Settings.RAFT_ENABLED)) {
      addresses.put(Settings.RAFT_ADDR.name(), MemberSettings.listenAddresses(settings).getFirst());
    }
    boolean runs = runningNodes.here().isPresent();
    Optional<ListeningProcesses.Owner> server =
        runs ? listening.apply(settings.value(Settings.HTTP_ADDR).port()) : Optional.empty();
    List<Finding> findings = new ArrayList<>();
    addresses.forEach(
        (setting, hostPort) -> {
          findings.add(check(setting, hostPort, runs, server));
          ownName(setting, hostPort).ifPresent(findings::add);
        });
    return findings;
  }

  /** Warns of a loopback address, which Debian and others give the machine's own name. */
  private Optional<Finding> ownName(String setting, HostPort hostPort) {
    if (hostPort.isEveryInterface() || hostPort.isLiteral()) {
      return Optional.empty();
    }
    try {
      InetAddress address = names.resolve(hostPort.host());
      return address.isLoopbackAddress()
          ? Optional.of(
              Finding.warn(
                  setting,
                  hostPort.host()
                      + " is "
                      + address.getHostAddress()
                      + " on this machine, so no other machine can reach "
                      + hostPort,
                  "set it to :" + hostPort.port() + " for all interfaces, or to an address"))
          : Optional.empty();
    } catch (UnknownHostException reportedForThePort) {
      return Optional.empty();
    }
  }

  private Finding check(
      String setting, HostPort hostPort, boolean runs, Optional<ListeningProcesses.Owner> server) {
    if (hostPort.port() == 0) {
      return Finding.ok(setting, "the system chooses the port");
    }
    try (ServerSocket socket = new ServerSocket()) {
      socket.setReuseAddress(true); // like the server, whose old connections may linger
      socket.bind(
          hostPort.isEveryInterface()
              ? new InetSocketAddress(hostPort.port())
              : new InetSocketAddress(names.resolve(hostPort.host()), hostPort.port()));
      return Finding.ok(setting, hostPort + " is free");
    } catch (IOException e) {
      Optional<ListeningProcesses.Owner> owner = listening.apply(hostPort.port());
      if (runs && owner.equals(server)) {
        return Finding.ok(
            setting,
            hostPort + " is in use by a running RaftKV node" + owner.map(p -> ", " + p).orElse(""));
      }
      return owner.isPresent()
          ? Finding.fail(
              setting,
              hostPort + " is taken by " + owner.get(),
              "stop that process, or set another " + setting)
          : Finding.fail(
              setting,
              "nothing can listen on " + hostPort + ": " + e.getMessage(),
              "set another "
                  + setting
                  + ", or stop the process that uses it (ss -ltnp as root shows it)");
    }
  }
}
