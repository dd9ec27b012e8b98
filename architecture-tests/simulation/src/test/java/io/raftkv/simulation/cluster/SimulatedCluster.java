package io.raftkv.simulation.cluster;

import io.raftkv.domain.key.Value;
import io.raftkv.domain.shard.Shard;
import io.raftkv.domain.shard.ShardMap;
import io.raftkv.domain.state.StateMachine;
import io.raftkv.simulation.engine.Network;
import io.raftkv.simulation.engine.Simulator;
import io.raftkv.simulation.log.CommitObserver;
import io.raftkv.simulation.log.SimulatedGroup;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The nodes of a run, with their network and the logs of all groups. */
public final class SimulatedCluster {
  private final Simulator simulator;
  private final Settings settings;
  private final Network network;
  private final SortedMap<String, Node> nodes = new TreeMap<>();
  private final SortedMap<Long, SimulatedGroup> groups = new TreeMap<>();
  private final CommitObserver observer;

  /** Creates nodes with empty disks, which are down. */
  public SimulatedCluster(Simulator simulator, Settings settings, CommitObserver observer) {
    this.simulator = simulator;
    this.settings = settings;
    this.network = new Network(simulator);
    this.observer = observer;
    boolean drifts = settings.faults().contains(Fault.CLOCK_JUMP);
    for (int i = 1; i <= settings.nodes(); i++) {
      double clockRate = drifts ? simulator.random().nextDouble(0.99, 1.01) : 1;
      nodes.put("n" + i, new Node(this, "n" + i, clockRate));
    }
  }

  /** Starts all nodes as a new cluster, empty or with the data of a backup. */
  public void start(@Nullable Value backup) {
    for (Node node : nodes.values()) {
      if (backup == null) {
        group(0).bootstrap(node.name(), node.disk(), nodes.keySet(), null);
      } else {
        BackupRestore.restore(backup, this, node);
      }
    }
    nodes.values().forEach(Node::start);
  }

  Simulator simulator() {
    return simulator;
  }

  Settings settings() {
    return settings;
  }

  Network network() {
    return network;
  }

  public List<Node> nodes() {
    return List.copyOf(nodes.values());
  }

  /** Returns the servers that are up, paused ones too. */
  public List<Server> servers() {
    return nodes.values().stream().map(Node::server).filter(Objects::nonNull).toList();
  }

  @Nullable Node node(@Nullable String name) {
    return name == null ? null : nodes.get(name);
  }

  SimulatedGroup group(long id) {
    return groups.computeIfAbsent(
        id, _ -> new SimulatedGroup(id, settings.log(id), simulator, network, observer));
  }

  /** Returns the ids of all groups that have ever existed. */
  Set<Long> groupIds() {
    return groups.keySet();
  }

  /** Returns the first group and those of the shards in the map. */
  List<SimulatedGroup> groups() {
    return Stream.concat(Stream.of(0L), map().all().stream().map(Shard::id))
        .map(this::group)
        .toList();
  }

  /** Returns the committed state of the first group. */
  public StateMachine first() {
    return group(0).reference();
  }

  /** Returns the committed shard map. */
  public ShardMap map() {
    return first().ownership().map();
  }
}
