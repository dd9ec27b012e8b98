package io.raftkv.simulation.cluster;

import io.raftkv.adapters.storage.cache.CaffeinePointReadCache;
import io.raftkv.adapters.storage.cache.NoPointReadCache;
import io.raftkv.adapters.storage.codec.ChangeLogCodec;
import io.raftkv.application.admission.Admission;
import io.raftkv.application.admission.AdmissionControl;
import io.raftkv.application.admission.LocalOnly;
import io.raftkv.application.admission.SecurityGate;
import io.raftkv.application.api.Origin;
import io.raftkv.application.api.admin.ChangeLog;
import io.raftkv.application.api.admin.Cluster;
import io.raftkv.application.api.admin.LeaderPreference;
import io.raftkv.application.api.admin.NodeCondition;
import io.raftkv.application.api.admin.Shards;
import io.raftkv.application.api.admin.Snapshots;
import io.raftkv.application.api.admin.Standby;
import io.raftkv.application.api.auth.Accounts;
import io.raftkv.application.api.auth.Credentials;
import io.raftkv.application.api.auth.Roles;
import io.raftkv.application.clock.StoreClock;
import io.raftkv.application.fairness.ClientRequest;
import io.raftkv.application.group.Group;
import io.raftkv.application.group.GroupPorts;
import io.raftkv.application.health.HealthEvaluator;
import io.raftkv.application.health.Readiness;
import io.raftkv.application.health.SlowNodeRule;
import io.raftkv.application.node.ErasureState;
import io.raftkv.application.port.GrowthObserver;
import io.raftkv.application.port.ServerLog;
import io.raftkv.application.port.auth.AuditLog;
import io.raftkv.application.port.auth.AuthObserver;
import io.raftkv.application.port.auth.RateLimiter;
import io.raftkv.application.port.log.LogStart;
import io.raftkv.application.problem.Problem;
import io.raftkv.application.shard.rpc.ShardRequest;
import io.raftkv.application.shard.rpc.ShardResponse;
import io.raftkv.application.trace.RequestTrace;
import io.raftkv.application.watch.WatchObserver;
import io.raftkv.bootstrap.core.GroupAdapters;
import io.raftkv.bootstrap.core.GroupSpec;
import io.raftkv.bootstrap.core.NodeObserver;
import io.raftkv.bootstrap.core.NodeTasks;
import io.raftkv.domain.access.Action;
import io.raftkv.domain.label.ChangeLabel;
import io.raftkv.simulation.engine.SimulatedProcess;
import io.raftkv.simulation.engine.Simulator;
import io.raftkv.simulation.log.NodeDisk;
import io.raftkv.simulation.log.SimulatedGroup;
import io.raftkv.simulation.log.SimulatedReplica;
import io.raftkv.simulation.model.SimulatedUser;
import io.raftkv.testkit.access.NumberedTokens;
import io.raftkv.testkit.access.PlainPasswords;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** One run of a node's server: the core modules over simulated ports. */
public final class Server implements GroupAdapters {
  /** The API key of the first user. */
  public static final String ADMIN_KEY = "key-of-the-simulated-admin";

  private static final Duration SECOND = Duration.ofSeconds(1);
  public static final Origin ORIGIN = Origin.of("client", true, "request");

  private final SimulatedCluster cluster;
  private final Settings settings;
  private final SimulatedProcess process;
  private final NodeDisk disk;
  private final StoreClock clock;
  private final ServerComponent parts;
  private final Group first;
  private final Connections connections;
  private final Map<Long, Supplier<String>> unanswered = new LinkedHashMap<>();
  private final ValueDisk values;
  private final ErasureState erasures;
  private final SlowNodeRule slowness;
  private boolean isSlow;
  private long appliedEntries;
  private long requests;

  Server(SimulatedCluster cluster, SimulatedProcess process, NodeDisk disk) {
    this.cluster = cluster;
    this.settings = cluster.settings();
    this.process = process;
    this.disk = disk;
    clock = StoreClock.of(process.name(), process.clock(), process::nanoTime);
    clock.belongTo(() -> cluster.group(0).members().stream().filter(this::isVoter).toList());
    slowness = new SlowNodeRule(process.name());
    values = new ValueDisk(cluster, this, disk);
    erasures = new ErasureState(values, this::log);
    parts =
        DaggerServerComponent.factory()
            .create(
                cluster,
                process,
                settings.node(process),
                clock,
                disk,
                this,
                erasures,
                this::log,
                new SimulatedShardTransport(cluster, process),
                new NumberedTokens(),
                new PlainPasswords(),
                AuditLog.NONE,
                AuthObserver.NONE,
                RateLimiter.NONE,
                SecurityGate.OPEN,
                LocalOnly.OFF,
                NodeObserver.NONE,
                new ChangeLogCodec());
    first = parts.first();
    connections = new Connections(process, settings.responseBytes());
  }

  @Override
  public GroupPorts portsOf(GroupSpec spec) {
    SimulatedGroup log = cluster.group(spec.id());
    if (spec.initialMembers().containsKey(name()) && !disk.hasMember(spec.id())) {
      log.bootstrap(name(), disk, spec.initialMembers().keySet(), null);
    }
    SimulatedValues files = values.open(spec.id());
    return new GroupPorts(
        _ ->
            new SimulatedReplica(log, process, disk, clock, this::condition, files::beforeSnapshot),
        files,
        spec.isFirst() ? new CaffeinePointReadCache(1_000, Duration.ZERO) : new NoPointReadCache(),
        new FailingWatchObserver(process.simulator()),
        GrowthObserver.NONE);
  }

  @Override
  public void created(GroupSpec spec, Group group) {
    if (name().hashCode() % 2 != 0) {
      group.stateMachine().sliceKeys(1); // the hashes compare its bulk removals with plain ones
    }
  }

  /** Ends the run if a watch fails, which only a bug causes. */
  private record FailingWatchObserver(Simulator simulator) implements WatchObserver {
    @Override
    public void delivered(int changes) {}

    @Override
    public void ended(String why) {}

    @Override
    public void failed(RuntimeException error) {
      simulator.fail(error);
    }
  }

  void log(ServerLog.Level level, Class<?> source, String message, @Nullable Throwable cause) {
    note(level + " " + source.getSimpleName() + ": " + message);
    if (cause != null) {
      process.simulator().fail(cause);
    }
  }

  private void note(String message) {
    process.simulator().trace().cluster(() -> name() + ": " + message);
  }

  /** Starts to serve, and returns whether that is possible. */
  boolean start() {
    try {
      if (first.start() instanceof LogStart.Refused) {
        return false;
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    first.open();
    NodeTasks tasks = parts.tasks();
    tasks.start(new SimulatedTaskThreads(process));
    tasks.readiness().enter(Readiness.Phase.SERVING);
    process.every(SECOND, values::collect);
    compareClocks();
    process.every(
        HealthEvaluator.PERIOD,
        () -> {
          compareClocks();
          compareDisks();
        });
    process.start(this::joinWhileNoMember);
    return true;
  }

  private boolean isVoter(String member) {
    return !cluster.group(0).learners().contains(member);
  }

  /** Reads the clocks of the servers within reach, as the exchange of reports does. */
  private void compareClocks() {
    for (Server other : cluster.servers()) {
      if (!other.equals(this)
          && other.process.isRunning()
          && cluster.network().connects(process, other.process)) {
        clock.compare(
            other.name(), clock.nanoTime(), other.clock.wallMillis(), other.clock.report());
      }
    }
    clock.adjust();
  }

  /** Applies the real rule for slow nodes. The handover stands in for that of the Raft adapter. */
  private void compareDisks() {
    long applied =
        groups().stream().mapToLong(one -> one.stateMachine().view().appliedIndex()).sum();
    SlowNodeRule.Delays delays =
        applied == appliedEntries ? null : new SlowNodeRule.Delays(disk.meanDelay().toMillis(), 0);
    appliedEntries = applied;
    List<Cluster.Member> members = first.replication().cluster().lastReported();
    isSlow = slowness.evaluate(delays, members, process.nanoTime()) != null;
    if (isSlow) {
      groups().forEach(group -> group.replication().yieldLeadership("it is slow"));
    }
  }

  private NodeCondition condition() {
    return new NodeCondition(
            0,
            0,
            0,
            0,
            -1,
            0,
            0,
            "",
            List.of(),
            List.of(),
            LeaderPreference.NEUTRAL,
            0,
            "",
            -1,
            null)
        .with(isSlow ? LeaderPreference.AVOID : LeaderPreference.NEUTRAL)
        .withDelay(slowness.delayMillis());
  }

  /** Returns the store's time at this server. */
  public StoreClock clock() {
    return clock;
  }

  /** Asks the other nodes for admission, as a node with {@code raft.join_addr} does. */
  private void joinWhileNoMember() {
    while (process.isAlive()) {
      process.sleep(SECOND);
      if (!first.replication().participation().joining()
          && cluster.group(0).members().contains(name())) {
        disk.noteJoined();
      }
      if (!disk.hasJoined()) {
        Server other = process.simulator().random().pick(cluster.servers());
        Cluster.JoinRequest request =
            new Cluster.JoinRequest(name(), name(), !cluster.group(0).hasEverVoted(name()));
        cluster
            .network()
            .call(
                process, other.process, Duration.ofSeconds(10), () -> other.members().join(request))
            .join();
      }
    }
  }

  private void failOnError(CompletableFuture<?> future) {
    var _ =
        future.whenComplete(
            (_, error) -> {
              if (error != null) {
                process.simulator().fail(error);
              }
            });
  }

  public String name() {
    return process.name();
  }

  public SimulatedProcess process() {
    return process;
  }

  public Group first() {
    return first;
  }

  @Nullable Group group(long id) {
    return parts.host().of(id);
  }

  List<Group> groups() {
    return parts.host().all();
  }

  ValueDisk values() {
    return values;
  }

  /** Asks for an erasure, as {@code POST /admin/erase} does. */
  public void requestErasure() {
    var _ = erasures.request();
  }

  CompletableFuture<ShardResponse> respond(ShardRequest request) {
    return parts.shardServer().respond(request);
  }

  public AdmissionControl admission() {
    return parts.admission();
  }

  public Connections connections() {
    return connections;
  }

  public Cluster members() {
    return parts.members();
  }

  public Shards shards() {
    return parts.shards();
  }

  public Snapshots snapshots() {
    return parts.snapshots();
  }

  ChangeLog changeLog() {
    return parts.changes();
  }

  Standby standby() {
    return parts.standby();
  }

  /** Runs a call that blocks on a thread of this server. */
  <T> CompletableFuture<T> run(Function<Server, T> call) {
    return CompletableFuture.supplyAsync(() -> call.apply(this), process::start);
  }

  public Accounts accounts() {
    return parts.accounts();
  }

  Roles roles() {
    return parts.roles();
  }

  public Credentials credentials(SimulatedUser user) {
    return settings.hasUsers() ? new Credentials.Certificate(user.userName()) : Credentials.NONE;
  }

  /**
   * Serves a client's request as an API does. The reply is empty if the user is not admitted, and
   * never comes if the server crashes.
   */
  public <T> CompletableFuture<Optional<T>> serve(
      SimulatedUser user,
      Action action,
      Supplier<String> description,
      Function<Admission.Granted, CompletableFuture<T>> use) {
    return serve(user, () -> 0, action, description, use);
  }

  /** Serves a request that has come on the given connection. */
  public <T> CompletableFuture<Optional<T>> serve(
      SimulatedUser user,
      ClientRequest.Connection connection,
      Action action,
      Supplier<String> description,
      Function<Admission.Granted, CompletableFuture<T>> use) {
    ClientRequest request = new ClientRequest(connection, false);
    ChangeLabel label = requests % 5 == 0 ? new ChangeLabel(null, "request " + requests) : null;
    Origin origin = new TrackedOrigin(ORIGIN.address(), true, ORIGIN.trace(), request, label);
    CompletableFuture<Optional<T>> reply =
        CompletableFuture.supplyAsync(
                () -> admission().admit(credentials(user), origin, action, "request"),
                process.pool())
            .thenCompose(decision -> admitted(user, decision, use));
    long number = requests++;
    unanswered.put(number, description);
    failOnError(reply.thenRun(request::ended).thenRun(() -> unanswered.remove(number)));
    return reply;
  }

  private <T> CompletableFuture<Optional<T>> admitted(
      SimulatedUser user,
      Admission decision,
      Function<Admission.Granted, CompletableFuture<T>> use) {
    return switch (decision) {
      case Admission.Granted granted -> use.apply(granted).thenApply(Optional::of);
      case Admission.Later(var reply, var next) ->
          reply.thenCompose(known -> admitted(user, next.apply(known), use));
      case Admission.Refused(Problem why) -> {
        process
            .simulator()
            .check(
                user == SimulatedUser.GUEST || why.kind() == Problem.Kind.UNAVAILABLE,
                () -> name() + " does not admit " + user.userName() + ": " + why.message());
        yield CompletableFuture.completedFuture(Optional.empty());
      }
    };
  }

  private record TrackedOrigin(
      String address,
      boolean isLocal,
      RequestTrace trace,
      ClientRequest request,
      @Nullable ChangeLabel label)
      implements ClientRequest.Tracked {}

  /** Returns the oldest request that has no reply yet. */
  Optional<String> unanswered() {
    return unanswered.values().stream()
        .findFirst()
        .map(request -> name() + " has not answered " + request.get());
  }
}
