package io.raftkv.simulation.cluster;

import io.raftkv.adapters.storage.cache.CaffeinePointReadCache;
import io.raftkv.adapters.storage.cache.NoPointReadCache;
import io.raftkv.application.access.ApiKeyUsage;
import io.raftkv.application.access.UserAuth;
import io.raftkv.application.account.AccountService;
import io.raftkv.application.account.AdminBootstrap;
import io.raftkv.application.account.AuthStore;
import io.raftkv.application.account.RoleService;
import io.raftkv.application.admission.Admission;
import io.raftkv.application.admission.AdmissionControl;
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
import io.raftkv.application.batching.WriteTurns;
import io.raftkv.application.budget.SharedLimit;
import io.raftkv.application.clock.StoreClock;
import io.raftkv.application.fairness.ClientRequest;
import io.raftkv.application.fairness.Fairness;
import io.raftkv.application.group.Group;
import io.raftkv.application.health.DiskProbe;
import io.raftkv.application.health.HealthEvaluator;
import io.raftkv.application.health.HealthMonitor;
import io.raftkv.application.health.ReadWarmup;
import io.raftkv.application.health.Readiness;
import io.raftkv.application.health.SlowNodeRule;
import io.raftkv.application.node.AuthMaintenance;
import io.raftkv.application.node.ErasureSchedule;
import io.raftkv.application.node.ErasureState;
import io.raftkv.application.node.GroupMaintenance;
import io.raftkv.application.node.NodeTasks;
import io.raftkv.application.node.ShardMaintenance;
import io.raftkv.application.port.Environment;
import io.raftkv.application.port.ServerLog;
import io.raftkv.application.port.auth.AuditLog;
import io.raftkv.application.port.auth.AuthObserver;
import io.raftkv.application.port.auth.RateLimiter;
import io.raftkv.application.port.changelog.ChangeSource;
import io.raftkv.application.port.log.LogStart;
import io.raftkv.application.problem.Problem;
import io.raftkv.application.shard.ShardServer;
import io.raftkv.application.shard.ShardedStores;
import io.raftkv.application.shard.backup.MergedChangeLog;
import io.raftkv.application.shard.backup.ShardedSnapshots;
import io.raftkv.application.shard.control.ShardAdminService;
import io.raftkv.application.shard.control.ShardedCluster;
import io.raftkv.application.shard.host.HostOptions;
import io.raftkv.application.shard.host.ReplicaFactory;
import io.raftkv.application.shard.host.ReplicaHost;
import io.raftkv.application.shard.routing.AuthStatePropagator;
import io.raftkv.application.shard.routing.ShardSpan;
import io.raftkv.application.shard.rpc.ShardRequest;
import io.raftkv.application.shard.rpc.ShardResponse;
import io.raftkv.application.shard.watch.RangeFeedServer;
import io.raftkv.application.shard.watch.ShardedWatches;
import io.raftkv.application.standby.SiteCheck;
import io.raftkv.application.standby.StandbyAuth;
import io.raftkv.application.standby.StandbyFollower;
import io.raftkv.application.standby.StandbyService;
import io.raftkv.application.trace.RequestTrace;
import io.raftkv.application.watch.WatchObserver;
import io.raftkv.domain.access.Action;
import io.raftkv.domain.label.ChangeLabel;
import io.raftkv.simulation.engine.SeededRandom;
import io.raftkv.simulation.engine.SimulatedExecutor;
import io.raftkv.simulation.engine.SimulatedProcess;
import io.raftkv.simulation.engine.Simulator;
import io.raftkv.simulation.log.NodeDisk;
import io.raftkv.simulation.log.SimulatedGroup;
import io.raftkv.simulation.log.SimulatedReplica;
import io.raftkv.simulation.log.StoredSnapshot;
import io.raftkv.simulation.model.SimulatedUser;
import io.raftkv.testkit.access.NumberedTokens;
import io.raftkv.testkit.access.PlainPasswords;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One run of a node's server: the real use cases over simulated ports. It is wired as {@code
 * bootstrap.wiring} does it, and runs the same {@link NodeTasks}.
 */
public final class Server implements ReplicaFactory {
  /** The API key of the first user. */
  public static final String ADMIN_KEY = "key-of-the-simulated-admin";

  private static final Duration SECOND = Duration.ofSeconds(1);
  public static final Origin ORIGIN = Origin.of("client", true, "request");

  private final SimulatedCluster cluster;
  private final Settings settings;
  private final SimulatedProcess process;
  private final NodeDisk disk;
  private final StoreClock clock;
  private final Environment environment;
  private final SimulatedExecutor watching;
  private final SharedLimit writes;
  private final WriteTurns turns;
  private final Group first;
  private final ReplicaHost host;
  private final ShardServer shardServer;
  private final ApiKeyUsage keyUsage;
  private final AdmissionControl admission;
  private final Connections connections;
  private final @Nullable ChangeSource otherSite;
  private final StandbyFollower follower;
  private final StandbyAuth standbyAuth;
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
    SeededRandom random = process.simulator().random();
    clock = StoreClock.of(process.name(), process.clock(), process::nanoTime);
    slowness = new SlowNodeRule(process.name());
    environment = new Environment(clock, process, random, random);
    watching = new SimulatedExecutor(process);
    values = new ValueDisk(cluster, this, disk);
    erasures = new ErasureState(values, this::log);
    writes = new SharedLimit(settings.responseBytes());
    turns =
        new WriteTurns(
            1, () -> process.nanoTime() / 1_000_000_000 % 4 == 0, process); // busy now and then

    first = create(0, Map.of(), 0);
    clock.belongTo(() -> cluster.group(0).members().stream().filter(this::isVoter).toList());
    host =
        new ReplicaHost(
            first,
            new HostOptions(
                process.name(),
                settings.history(),
                settings.quotaBytes(),
                settings.quotaBytes(),
                100,
                settings.entryBytes(),
                64 << 20),
            disk,
            this,
            new SimulatedShardTransport(cluster, process),
            new ReplicaHost.Threads(
                process.threads(), new SimulatedExecutor(process), process::start),
            process::nanoTime,
            this::log);
    shardServer = new ShardServer(host, new RangeFeedServer(host, watching));
    keyUsage = new ApiKeyUsage(first.stateMachine()::authState, first.commit());
    otherSite = cluster.otherSite(process);
    standbyAuth = new StandbyAuth(first, settings.hasUsers(), otherSite, this::log);
    UserAuth access =
        new UserAuth(
            standbyAuth::requiresCredentials,
            first.stateMachine()::authState,
            new NumberedTokens(),
            keyUsage,
            new ShardedStores(host).in(host::map),
            host.tenants(),
            first.readGate(),
            new ShardedWatches(host, watching, 4L * settings.valueBytes()),
            AuditLog.NONE,
            AuthObserver.NONE,
            environment);
    admission =
        new AdmissionControl(access, RateLimiter.NONE, process, SecurityGate.OPEN, fairness());
    connections = new Connections(process, settings.responseBytes());
    follower = new StandbyFollower(host, otherSite, this::log);
  }

  @Override
  public Group create(long shard, Map<String, String> initialMembers, int shards) {
    SimulatedGroup log = cluster.group(shard);
    if (initialMembers.containsKey(name()) && !disk.hasMember(shard)) {
      log.bootstrap(name(), disk, initialMembers.keySet(), null);
    }
    SimulatedValues files = values.open(shard);
    Group group =
        new Group(
            settings.group(shard, shards, files, writes, turns),
            _ ->
                new SimulatedReplica(
                    log, process, disk, clock, this::condition, files::beforeSnapshot),
            shard == 0 ? new CaffeinePointReadCache(1_000, Duration.ZERO) : new NoPointReadCache(),
            environment,
            watching,
            new FailingWatchObserver(process.simulator()));
    group.useClock(clock, shard == 0);
    if (name().hashCode() % 2 != 0) {
      group.stateMachine().sliceKeys(1); // the hashes compare its bulk removals with plain ones
    }
    group.leaseExpirer().checkpointEvery(settings.leaseCheckpointInterval());
    return group;
  }

  private Fairness fairness() {
    return new Fairness(
        settings.fairness(), range -> ShardSpan.estimateKeys(range, host), turns::isBusy, process);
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

  @Override
  public Predicate<Collection<String>> removalCheck(long shard) {
    return cluster.group(shard).removalCheck(process);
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
    first.store().open();
    first.watches().start();
    ReadWarmup reads = new ReadWarmup(first.readGate(), process::nanoTime);
    Readiness readiness =
        new Readiness(
            host,
            reads,
            new HealthMonitor(host, SECOND, () -> false, () -> 0, DiskProbe.none()),
            settings.hasUsers());
    tasks(readiness, reads).start(new SimulatedTaskThreads(process));
    readiness.enter(Readiness.Phase.SERVING);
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
    return new NodeCondition(0, 0, 0, 0, -1, 0, 0, "", List.of(), List.of())
        .with(isSlow ? LeaderPreference.AVOID : LeaderPreference.NEUTRAL)
        .withDelay(slowness.delayMillis());
  }

  /** Returns the store's time at this server. */
  public StoreClock clock() {
    return clock;
  }

  private NodeTasks tasks(Readiness readiness, ReadWarmup reads) {
    Optional<ContinuousBackup.OfServer> backups = cluster.backupsOf(this);
    return new NodeTasks(
        host,
        readiness,
        new GroupMaintenance(host, reads, settings.historyRetention(), _ -> {}, this::log),
        new AuthMaintenance(firstAdmin(), keyUsage, standby(), List.of(), this::log),
        follower,
        standbyAuth,
        Optional.ofNullable(otherSite)
            .map(
                other ->
                    new SiteCheck(
                        host, changeLog(), other, settings.hasUsers(), this::log, process::start)),
        Optional.of(
            new ShardMaintenance(settings.balancer(), Duration.ofSeconds(5), _ -> {}, this::log)),
        values.hasFiles()
            ? Optional.of(
                new ErasureSchedule(
                    settings.eraseInterval(),
                    erasures,
                    host::all,
                    clock,
                    process::nanoTime,
                    this::log))
            : Optional.empty(),
        backups.map(ContinuousBackup.OfServer::schedule),
        backups.map(ContinuousBackup.OfServer::archiver));
  }

  private Optional<AdminBootstrap> firstAdmin() {
    return settings.hasUsers()
        ? Optional.of(
            new AdminBootstrap(
                first.stateMachine()::authState,
                first.readGate(),
                first.commit(),
                new PlainPasswords(),
                new AdminBootstrap.Secrets("password", ADMIN_KEY, false),
                () -> first.replication().cluster().leadership().isLeader(),
                environment))
        : Optional.empty();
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
    return id == 0 ? first : host.of(id);
  }

  List<Group> groups() {
    return host.all();
  }

  ValueDisk values() {
    return values;
  }

  /** Asks for an erasure, as {@code POST /admin/erase} does. */
  public void requestErasure() {
    var _ = erasures.request();
  }

  CompletableFuture<ShardResponse> respond(ShardRequest request) {
    return shardServer.respond(request);
  }

  public AdmissionControl admission() {
    return admission;
  }

  public Connections connections() {
    return connections;
  }

  public Cluster members() {
    return new ShardedCluster(first.replication().cluster(), () -> host);
  }

  public Shards shards() {
    return new ShardAdminService(host, settings.balancer(), this::note);
  }

  public Snapshots snapshots() {
    return new ShardedSnapshots(
        host, state -> StoredSnapshot.of(state).asSnapshot(), host.parallel());
  }

  ChangeLog changeLog() {
    return new MergedChangeLog(host);
  }

  Standby standby() {
    return new StandbyService(host, changeLog(), follower, this::log, process::start);
  }

  /** Runs a call that blocks on a thread of this server. */
  <T> CompletableFuture<T> run(Function<Server, T> call) {
    return CompletableFuture.supplyAsync(() -> call.apply(this), process::start);
  }

  public Accounts accounts() {
    return new AccountService(
        authStore(), new PlainPasswords(), keyUsage, host.tenants(), environment);
  }

  Roles roles() {
    return new RoleService(authStore(), environment);
  }

  private AuthStore authStore() {
    return new AuthStore(
        settings.hasUsers(),
        first.stateMachine()::authState,
        first.commit(),
        first.readGate(),
        new AuthStatePropagator(host)::propagateToAll,
        AuditLog.NONE,
        environment.clock(),
        first::givesCredentials);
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
                () -> admission.admit(credentials(user), origin, action, "request"), process.pool())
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
