package io.raftkv.simulation.cluster;

import io.raftkv.application.api.admin.Standby;
import io.raftkv.application.backup.port.ChangeSource;
import io.raftkv.bootstrap.core.BackupPorts;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.Value;
import io.raftkv.domain.mvcc.VersionedValue;
import io.raftkv.domain.shard.Shard;
import io.raftkv.domain.shard.ShardMap;
import io.raftkv.domain.state.StateMachine;
import io.raftkv.simulation.engine.Network;
import io.raftkv.simulation.engine.SimulatedProcess;
import io.raftkv.simulation.engine.Simulator;
import io.raftkv.simulation.log.CommitObserver;
import io.raftkv.simulation.log.SimulatedGroup;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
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
  private @Nullable Function<SimulatedProcess, BackupPorts> backups;
  private @Nullable Function<SimulatedProcess, ChangeSource> otherSite;

  /** Whether all nodes that start from now on keep values and history on disk. */
  boolean hasOnlyDisks;

  /** Creates nodes with empty disks, which are down. */
  public SimulatedCluster(Simulator simulator, Settings settings, CommitObserver observer) {
    this(simulator, settings, observer, "n");
  }

  SimulatedCluster(
      Simulator simulator, Settings settings, CommitObserver observer, String namePrefix) {
    this.simulator = simulator;
    this.settings = settings;
    this.network = new Network(simulator);
    this.observer = observer;
    boolean drifts = settings.faults().contains(Fault.CLOCK_JUMP);
    for (int i = 1; i <= settings.nodes(); i++) {
      double clockRate = drifts ? simulator.random().nextDouble(0.99, 1.01) : 1;
      nodes.put(namePrefix + i, new Node(this, namePrefix + i, clockRate));
    }
  }

  /** Starts all nodes as a new cluster, empty or with the data of a backup. */
  public void start(@Nullable Value backup) {
    Set<String> voters = (settings.hasLearner() ? nodes.headMap(nodes.lastKey()) : nodes).keySet();
    for (Node node : nodes.values()) {
      if (backup != null) {
        BackupRestore.restore(backup, this, node);
      } else if (voters.contains(node.name())) {
        group(0).bootstrap(node.name(), node.disk(), voters, null);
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

  /** Returns the members of the cluster that have no vote. */
  public List<String> learners() {
    return group(0).learners();
  }

  /** Returns the committed shard map. */
  public ShardMap map() {
    return first().ownership().map();
  }

  /** Returns the committed keys of all groups. */
  Map<Key, VersionedValue> keys() {
    Map<Key, VersionedValue> keys = new TreeMap<>();
    for (SimulatedGroup group : groups()) {
      StateMachine state = group.reference();
      state
          .ownership()
          .ownedRanges()
          .parts()
          .forEach(
              part ->
                  state
                      .keySpace()
                      .scan(
                          part,
                          Long.MAX_VALUE,
                          false,
                          entry -> keys.put(entry.key(), entry.versioned()) == null));
    }
    return keys;
  }

  /** Lets the servers that start from now on take backups. */
  void backUpBy(Function<SimulatedProcess, BackupPorts> factory) {
    backups = factory;
  }

  Optional<BackupPorts> backupsOf(SimulatedProcess process) {
    return Optional.ofNullable(backups).map(factory -> factory.apply(process));
  }

  /** Names the other site for the servers that start from now on. */
  void connectTo(Function<SimulatedProcess, ChangeSource> site) {
    otherSite = site;
  }

  @Nullable ChangeSource otherSite(SimulatedProcess process) {
    return otherSite == null ? null : otherSite.apply(process);
  }

  /** Repeats a change of the role at any node until it is done, as an operator would. Blocks. */
  Standby.Reply.Done changeRole(
      SimulatedProcess operator, Function<Standby, Standby.Reply> change) {
    while (true) {
      Optional<Standby.Reply> reply =
          servers().isEmpty()
              ? Optional.empty()
              : operator.await(
                  simulator.random().pick(servers()).run(server -> change.apply(server.standby())),
                  Duration.ofSeconds(60));
      simulator.trace().cluster(() -> "the operator gets " + reply);
      if (reply.orElse(null) instanceof Standby.Reply.Done done) {
        return done;
      }
      operator.sleep(Duration.ofSeconds(1));
    }
  }
}
