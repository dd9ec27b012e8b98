package io.raftkv.system.simulation;

import io.raftkv.adapters.raft.RaftGroup;
import io.raftkv.adapters.raft.log.LogScan;
import io.raftkv.adapters.raft.network.PeerNetwork;
import io.raftkv.adapters.raft.options.BatchLimits;
import io.raftkv.adapters.raft.options.NetworkOptions;
import io.raftkv.adapters.raft.options.RaftMemory;
import io.raftkv.adapters.raft.options.RaftObserver;
import io.raftkv.adapters.raft.options.RaftOptions;
import io.raftkv.adapters.raft.options.StartMode;
import io.raftkv.adapters.storage.cipher.DataKeys;
import io.raftkv.adapters.storage.codec.StorageBatchCodec;
import io.raftkv.adapters.storage.member.MemberSnapshots;
import io.raftkv.adapters.storage.value.GroupValues;
import io.raftkv.adapters.storage.value.ReadAhead;
import io.raftkv.adapters.storage.value.ValueEnvironment;
import io.raftkv.adapters.storage.value.ValueOptions;
import io.raftkv.adapters.storage.wal.WalObserver;
import io.raftkv.application.api.admin.LeaderPreference;
import io.raftkv.application.api.admin.NodeCondition;
import io.raftkv.application.clock.StoreClock;
import io.raftkv.application.port.log.LogStart;
import io.raftkv.application.port.log.SnapshotStore;
import io.raftkv.domain.dedup.RequestLimits;
import io.raftkv.domain.hash.AppliedState;
import io.raftkv.domain.mvcc.Retention;
import io.raftkv.domain.state.ChangeListener;
import io.raftkv.domain.state.StateMachine;
import io.raftkv.testkit.LoopbackPort;
import io.raftkv.testkit.RecordingState;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.util.function.CheckedRunnable;
import org.jspecify.annotations.Nullable;

/**
 * A real {@link RaftGroup} that loses power and starts again. One thread starts and stops it, and
 * does not wait for either. Any thread may call the other methods.
 */
final class SimulatedNode {
  private static final Duration HEARTBEAT_TIMEOUT = Duration.ofMillis(120);
  private static final Duration ELECTION_TIMEOUT = Duration.ofMillis(240);
  private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(1);
  private static final int ENTRY_BYTES_MAX = 1 << 16;
  private static final int WRITES_BETWEEN_SNAPSHOTS = 100;
  private static final int VALUE_FILE_BYTES = 20_000;

  /** A budget so small that the applying thread packs a block every few writes. */
  private static final Retention WITH_BLOCKS = new Retention(300, 8_000, 1 << 30, 1 << 30);

  private final String name;
  private final Path folder;
  private final Trace trace;
  private final WriteHistory history;
  private final SimulatedDisk disk;
  private final int port = LoopbackPort.next();
  private final Hold appends = new Hold();
  private final List<SnapshotStore> snapshots = new CopyOnWriteArrayList<>(); // one for each start
  private CompletableFuture<Void> startOrStop = CompletableFuture.completedFuture(null);
  private volatile LeaderPreference preference = LeaderPreference.NEUTRAL;
  private volatile boolean isLeaving;
  private volatile @Nullable Running running;
  private volatile @Nullable Thread logThread;

  record Running(RaftGroup group, PeerNetwork network, StateMachine state) {}

  SimulatedNode(String name, Path folder, Trace trace, WriteHistory history, Random random) {
    this.name = name;
    this.folder = folder;
    this.trace = trace;
    this.history = history;
    disk = new SimulatedDisk(trace, random);
  }

  String name() {
    return name;
  }

  Path folder() {
    return folder;
  }

  /** Returns the port at which the node listens. Other nodes know only that of its proxy. */
  int port() {
    return port;
  }

  SimulatedDisk disk() {
    return disk;
  }

  /** Returns the fault that makes appends wait between the check of their term and the log. */
  Hold appends() {
    return appends;
  }

  /** Returns null while the node starts, stops or is down. */
  @Nullable Running running() {
    return running;
  }

  void prefer(LeaderPreference next) {
    preference = next;
  }

  void expectRemoval() {
    isLeaving = true;
  }

  boolean isLeaving() {
    return isLeaving;
  }

  /** Fails the run, unless the node has only learned of its removal. */
  void noteTrouble(String trouble) {
    if (!isLeaving || !trouble.contains("removed")) {
      trace.fail(name + " " + trouble);
    }
  }

  boolean leads() {
    Running now = running;
    return now != null && now.group().cluster().leadership().isLeader();
  }

  /** Returns the last entry that a snapshot of this node has ever held; -1 if there is none. */
  long snapshotIndex() {
    long index = -1;
    for (SnapshotStore store : snapshots) {
      AppliedState newest = store.newest();
      index = Math.max(index, newest == null ? -1 : newest.appliedIndex());
    }
    return index;
  }

  /** Notes that Ratis has opened the log, and writes it on the calling thread. */
  void noteLogThread() {
    if (logThread != null) {
      trace.count(Event.REPLICA_REOPENED);
      trace.add(name + " restarts its replica");
    }
    logThread = Thread.currentThread();
  }

  void startIfDown(Map<String, String> addresses, Set<String> initialMembers) {
    if (startOrStop.isDone() && running == null) {
      Map<String, String> initial = new TreeMap<>(addresses);
      initial.keySet().retainAll(initialMembers);
      StartMode mode =
          initial.containsKey(name) ? new StartMode.CreateTogether(initial) : new StartMode.Join();
      inBackground(() -> start(addresses.getOrDefault(name, ""), mode));
    }
  }

  private void start(String address, StartMode mode) throws IOException {
    var network =
        new PeerNetwork(
            new NetworkOptions(
                name,
                "1",
                address,
                List.of(InetSocketAddress.createUnresolved("127.0.0.1", port)),
                null,
                List::of,
                new RaftMemory(() -> 64 << 20, 16 << 20, 64 << 20, 64 << 20, 24 << 20)),
            () ->
                new NodeCondition(
                    0, 0, 0, 0, 0, 0, 0, "", List.of(), List.of(), preference, 0, "", -1, null));
    GroupValues values = newValueLog();
    var store =
        new MemberSnapshots(
            folder, DataKeys.none(), values, WRITES_BETWEEN_SNAPSHOTS, () -> 1, WalObserver.NONE);
    snapshots.add(store);
    var options =
        new RaftOptions(
            "",
            folder.resolve("raft"),
            MemberSnapshots.memberFile(folder),
            DataKeys.none(),
            mode,
            HEARTBEAT_TIMEOUT,
            ELECTION_TIMEOUT,
            REQUEST_TIMEOUT,
            ENTRY_BYTES_MAX,
            BatchLimits.DEFAULT);
    var group =
        new RaftGroup(
            options,
            network,
            store,
            new StorageBatchCodec(),
            RaftObserver.NONE,
            StoreClock.of(name, InstantSource.system(), System::nanoTime));
    var state = new StateMachine(WITH_BLOCKS, RequestLimits.STANDARD, values, ChangeListener.NONE);
    LogStart start = group.start(RecordingState.of(state, entry -> history.applied(name, entry)));
    if (start instanceof LogStart.Refused(String reason)) {
      noteTrouble("refuses to start: " + reason);
    }
    disk.noteMarkSynced(); // a start syncs a new mark
    trace.add(name + " has started");
    running = new Running(group, network, state);
  }

  /** One node keeps its values in the heap. The others have small files. */
  private GroupValues newValueLog() {
    Executor threads = Thread.ofPlatform().daemon()::start;
    return name.equals("n1")
        ? GroupValues.off()
        : new GroupValues(
            new ValueEnvironment(
                new ValueOptions(1, VALUE_FILE_BYTES, 1, 1 << 20, 0),
                threads,
                new ReadAhead(threads, 1 << 20)));
  }

  /** Cuts the power, if the node runs. */
  void cutPower() throws IOException {
    Running stopped = running;
    if (stopped != null) {
      running = null;
      disk.cutPower();
      stopped.network().close();
      appends.end();
      inBackground(() -> discard(stopped));
    }
  }

  private void discard(Running stopped) throws IOException {
    Thread writing = logThread;
    if (writing != null) {
      writing.interrupt(); // else Ratis would wait for it for a second
    }
    stopped.group().close();
    logThread = null;
    disk.restorePower();
    if (!disk.hasLog()) {
      return;
    }
    long marked = disk.markedIndex();
    if (new LogScan(disk.log()).run() instanceof LogScan.Result.Sound sound
        && sound.torn() == null
        && marked > Math.max(sound.last(), snapshotIndex())) {
      trace.fail(
          "the flush mark is too high: "
              + (name + " has marked entry " + marked + ", and its log ends at " + sound.last()));
    }
  }

  private void inBackground(CheckedRunnable<IOException> step) {
    startOrStop =
        CompletableFuture.runAsync(
            () -> {
              try {
                step.run();
              } catch (IOException | RuntimeException e) {
                trace.fail(name + " cannot start or stop: " + e);
              }
            },
            Thread.ofPlatform().daemon()::start);
  }

  void awaitStartOrStop() {
    startOrStop.orTimeout(1, TimeUnit.MINUTES).join();
  }

  @Override
  public String toString() {
    return name;
  }
}
