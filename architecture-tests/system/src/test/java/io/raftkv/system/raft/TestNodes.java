package io.raftkv.system.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.raftkv.adapters.raft.RaftGroup;
import io.raftkv.adapters.raft.network.PeerNetwork;
import io.raftkv.adapters.raft.options.BatchLimits;
import io.raftkv.adapters.raft.options.NetworkOptions;
import io.raftkv.adapters.raft.options.RaftMemory;
import io.raftkv.adapters.raft.options.RaftObserver;
import io.raftkv.adapters.raft.options.RaftOptions;
import io.raftkv.adapters.raft.options.StartMode;
import io.raftkv.adapters.raft.options.VoterList;
import io.raftkv.adapters.storage.cipher.DataKeys;
import io.raftkv.adapters.storage.codec.StorageBatchCodec;
import io.raftkv.adapters.storage.member.MemberSnapshots;
import io.raftkv.adapters.storage.value.GroupValues;
import io.raftkv.adapters.storage.value.ValueEnvironment;
import io.raftkv.adapters.storage.value.ValueOptions;
import io.raftkv.adapters.storage.wal.WalObserver;
import io.raftkv.application.api.admin.Cluster;
import io.raftkv.application.api.admin.LeaderPreference;
import io.raftkv.application.api.admin.NodeCondition;
import io.raftkv.application.clock.StoreClock;
import io.raftkv.application.health.AlarmRules;
import io.raftkv.application.health.Alarms;
import io.raftkv.application.port.log.BatchCodec;
import io.raftkv.application.port.log.LogStart;
import io.raftkv.application.port.log.ReplicatedState;
import io.raftkv.domain.dedup.RequestLimits;
import io.raftkv.domain.mvcc.Retention;
import io.raftkv.domain.mvcc.ValueStore;
import io.raftkv.domain.state.ChangeListener;
import io.raftkv.domain.state.StateMachine;
import io.raftkv.testkit.LoopbackPort;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/** The Raft nodes of an in-process test by name, each with its own folders, port and state. */
final class TestNodes implements AutoCloseable {
  static final Duration TIMEOUT = Duration.ofSeconds(8);
  private static final long PAUSE_NANOS = Duration.ofMillis(2).toNanos();
  private static final long DEADLINE_NANOS = Duration.ofSeconds(30).toNanos();

  /**
   * The default time of all clocks. It is before the stamps of the tests' batches, so that these
   * stamps stay unchanged.
   */
  private static final Instant LONG_AGO = Instant.EPOCH.plusSeconds(60);

  private final Path folder;
  private final long snapshotEvery;
  private final Map<String, String> addresses = new LinkedHashMap<>();
  private final Map<String, Running> running = new ConcurrentSkipListMap<>();
  private final Map<String, BatchCodec> codecs = new HashMap<>();
  private final Map<String, Instant> clocks = new ConcurrentHashMap<>();

  private final Map<String, NodeCondition> conditions = new ConcurrentHashMap<>();
  private final Map<String, Alarms> alarms = new HashMap<>();
  private final Map<String, List<String>> lostWrites = new ConcurrentHashMap<>();
  private final Map<String, Duration> clockErrors = new ConcurrentHashMap<>();
  private boolean hasRunningClocks;
  private boolean hasValueFiles;
  private boolean hasLists;
  private Duration heartbeatTimeout = Duration.ofMillis(600);

  /** A running node and its state. */
  record Running(RaftGroup node, PeerNetwork network, StateMachine state, LogStart start) {}

  /** Creates a set of nodes whose data are below the folder. */
  TestNodes(Path folder, long snapshotEvery) {
    this.folder = folder;
    this.snapshotEvery = snapshotEvery;
  }

  /** Gives each node a fixed address. */
  TestNodes named(String... names) {
    for (String name : names) {
      addresses.put(name, "127.0.0.1:" + LoopbackPort.next());
    }
    return this;
  }

  /** Sets the time without heartbeats after which a follower stands for election. */
  TestNodes heartbeatTimeout(Duration timeout) {
    heartbeatTimeout = timeout;
    return this;
  }

  /** Makes the nodes keep their values and their history in files. */
  TestNodes withValueFiles() {
    hasValueFiles = true;
    return this;
  }

  /** Gives the nodes that start from now on the list of a server, with all present addresses. */
  TestNodes withLists() {
    hasLists = true;
    return this;
  }

  /** Gives each of two stopped nodes the address of the other. */
  void exchangeAddresses(String one, String other) {
    addresses.put(one, addresses.put(other, address(one)));
  }

  String address(String name) {
    String address = addresses.get(name);
    if (address == null) {
      throw new IllegalArgumentException(name);
    }
    return address;
  }

  /** Returns a start mode in which all nodes with an address create a cluster. */
  StartMode together() {
    return new StartMode.CreateTogether(addresses);
  }

  /** Returns the same mode, in which a node that has lost its data joins as a new member. */
  StartMode togetherOrRejoin() {
    return new StartMode.CreateTogether(addresses, true);
  }

  /** Makes the node run a version with this codec from its next start on. */
  void runs(String name, BatchCodec codec) {
    codecs.put(name, codec);
  }

  /** Stops the node's clock at this time. */
  void at(String name, Instant time) {
    clocks.put(name, time);
  }

  /** Gives the nodes that start from now on a server's clock, and sets this one's error. */
  void clockAheadBy(String name, Duration error) {
    hasRunningClocks = true;
    clockErrors.put(name, error);
  }

  /** Makes the node report this preference from now on. */
  void prefers(String name, LeaderPreference preference) {
    conditions.put(
        name,
        new NodeCondition(
            0, 0, 0, 0, 0, 0, 0, "", List.of(), List.of(), preference, 0, "", -1, null));
  }

  Path data(String name) {
    return folder.resolve(name);
  }

  /** Returns a node's network to its peers. The caller closes it. */
  PeerNetwork network(String name) {
    String address = address(name);
    int port = Integer.parseInt(address.substring(address.indexOf(':') + 1));
    return new PeerNetwork(
        new NetworkOptions(
            name,
            codec(name).newestFormat() + ".0.0",
            address,
            List.of(InetSocketAddress.createUnresolved("127.0.0.1", port)),
            null,
            List::of,
            new RaftMemory(() -> 64 << 20, 16 << 20, 64 << 20, 64 << 20, 24 << 20)),
        () -> conditions.get(name));
  }

  private BatchCodec codec(String name) {
    return codecs.getOrDefault(name, new StorageBatchCodec());
  }

  /** Returns a group that is not started, with a data folder of its own. */
  RaftGroup create(String name, String group, StartMode startMode, PeerNetwork network) {
    return create(name, group, startMode, network, GroupValues.off());
  }

  private RaftGroup create(
      String name, String group, StartMode startMode, PeerNetwork network, GroupValues values) {
    Path data = data(name).resolve(group);
    return new RaftGroup(
        new RaftOptions(
            group,
            data.resolve("raft"),
            MemberSnapshots.memberFile(data),
            DataKeys.none(),
            startMode,
            heartbeatTimeout,
            heartbeatTimeout.multipliedBy(3).dividedBy(2),
            TIMEOUT,
            16 << 20,
            BatchLimits.DEFAULT),
        network,
        new MemberSnapshots(
            data, DataKeys.none(), values, snapshotEvery, () -> 1, WalObserver.NONE),
        codec(name),
        RaftObserver.NONE,
        clockOf(name));
  }

  private StoreClock clockOf(String name) {
    return hasRunningClocks
        ? StoreClock.of(
            name,
            () -> Instant.now().plus(clockErrors.getOrDefault(name, Duration.ZERO)),
            System::nanoTime)
        : StoreClock.trusting(name, () -> clocks.getOrDefault(name, LONG_AGO), System::nanoTime);
  }

  /** Starts the node with an unchanged state. */
  Running start(String name, StartMode startMode) throws IOException {
    return start(name, startMode, state -> state);
  }

  /** Starts the node with a wrapper around its state. */
  Running start(String name, StartMode startMode, UnaryOperator<ReplicatedState> between)
      throws IOException {
    PeerNetwork network = network(name);
    network.listMembers(hasLists ? new VoterList("", addresses, false) : VoterList.NONE);
    GroupValues values =
        hasValueFiles
            ? new GroupValues(
                new ValueEnvironment(new ValueOptions(1, 1 << 20, 1, 1 << 20, 0), Runnable::run))
            : GroupValues.off();
    RaftGroup node = create(name, "", startMode, network, values);
    lostWrites.remove(name);
    node.reportLostWrites(folders -> lostWrites.put(name, folders));
    StateMachine state =
        new StateMachine(
            new Retention(1_000, 1 << 20),
            RequestLimits.STANDARD,
            hasValueFiles ? values : ValueStore.HEAP,
            ChangeListener.NONE);
    LogStart start;
    try {
      start = node.start(between.apply(ReplicatedState.of(state)));
    } catch (IOException e) {
      node.close();
      network.close();
      throw e;
    }
    Running started = new Running(node, network, state, start);
    running.put(name, started);
    return started;
  }

  /** Returns the names of the running nodes. */
  Set<String> names() {
    return Set.copyOf(running.keySet());
  }

  Running get(String name) {
    Running found = running.get(name);
    if (found == null) {
      throw new IllegalArgumentException(name);
    }
    return found;
  }

  /** Evaluates the alarms about the node's data and clock, and returns their codes and messages. */
  String alarms(String name) {
    Alarms raised =
        alarms.computeIfAbsent(name, _ -> new Alarms(() -> LONG_AGO, (_, _, _, _) -> {}));
    var part = get(name).node().participation();
    AlarmRules rules = new AlarmRules(raised, heartbeatTimeout);
    rules.lostWrites(lostWrites(name));
    rules.comparison(part.mismatches(), part.clockAheadMillis());
    return raised.all().stream()
        .map(alarm -> alarm.code() + ": " + alarm.message())
        .collect(Collectors.joining("\n"));
  }

  /** Returns the folders of lost writes that the node has reported since its start. */
  List<String> lostWrites(String name) {
    return lostWrites.getOrDefault(name, List.of());
  }

  /** Moves the node's folders away, and lets it join through a member. Waits for equal data. */
  void joinAgain(String name, String member) throws IOException {
    stop(name);
    Files.move(data(name), folder.resolve(name + ".away"));
    StateMachine state = start(name, new StartMode.Join()).state();
    assertEquals(
        new Cluster.ChangeReply.Done(name),
        get(member).node().cluster().join(new Cluster.JoinRequest(name, address(name))).join());
    await(name + " serves", () -> get(name).node().unavailableReason() == null);
    await(
        name + " has the data",
        () -> state.view().hash().equals(get(member).state().view().hash()));
  }

  /** Waits for a leader, and returns its name. */
  String leader() {
    String[] leader = {""};
    await(
        "a leader",
        () -> {
          for (Map.Entry<String, Running> each : running.entrySet()) {
            if (each.getValue().node().cluster().leadership().isLeader()
                && each.getValue().node().unavailableReason() == null) {
              leader[0] = each.getKey();
            }
          }
          return !leader[0].isEmpty();
        });
    return leader[0];
  }

  /** Returns the name of another running node. */
  String other(String than) {
    return running.keySet().stream().filter(name -> !name.equals(than)).findFirst().orElseThrow();
  }

  static void await(String what, BooleanSupplier holds) {
    long began = System.nanoTime();
    while (!holds.getAsBoolean()) {
      if (System.nanoTime() - began > DEADLINE_NANOS) {
        throw new AssertionError("timed out: " + what);
      }
      LockSupport.parkNanos(PAUSE_NANOS); // other threads need the processor
    }
  }

  /** Stops the nodes without a handover, and without a word to the others. */
  void crash(String... names) throws IOException {
    for (String name : names) {
      get(name).network().close();
    }
    for (String name : names) {
      stop(name);
    }
  }

  void stop(String name) throws IOException {
    Running stopped = running.remove(name);
    if (stopped != null) {
      stopped.node().close();
      stopped.network().close();
    }
  }

  @Override
  public void close() throws IOException {
    for (String name : running.keySet().toArray(String[]::new)) {
      stop(name);
    }
  }
}
