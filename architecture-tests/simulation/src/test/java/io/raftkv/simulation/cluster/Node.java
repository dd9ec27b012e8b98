package io.raftkv.simulation.cluster;

import io.raftkv.simulation.engine.SimulatedProcess;
import io.raftkv.simulation.log.NodeDisk;
import org.jspecify.annotations.Nullable;

/** A machine with its disk and its clock, on which one server after the other runs. */
public final class Node {
  private final SimulatedCluster cluster;
  private final String name;
  private final NodeDisk disk = new NodeDisk();
  private final double clockRate;
  private long clockErrorMillis;
  private @Nullable Server server;

  Node(SimulatedCluster cluster, String name, double clockRate) {
    this.cluster = cluster;
    this.name = name;
    this.clockRate = clockRate;
  }

  public String name() {
    return name;
  }

  NodeDisk disk() {
    return disk;
  }

  /** Returns the server, which may be paused; null while the node is down. */
  public @Nullable Server server() {
    return server;
  }

  /** Starts a server, unless one runs. A node that knows of its removal does not start. */
  void start() {
    if (server == null) {
      SimulatedProcess process = new SimulatedProcess(cluster.simulator(), name, clockRate);
      process.setClockError(clockErrorMillis);
      Server next = new Server(cluster, process, disk);
      server = next.start() ? next : null;
    }
  }

  void crash() {
    if (server != null) {
      server.process().crash();
      server = null;
    }
  }

  long clockErrorMillis() {
    return clockErrorMillis;
  }

  void setClockError(long millis) {
    clockErrorMillis = millis;
    if (server != null) {
      server.process().setClockError(millis);
    }
  }
}
