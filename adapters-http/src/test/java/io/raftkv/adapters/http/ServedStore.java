package io.raftkv.adapters.http;

import io.raftkv.adapters.http.call.Routes;
import io.raftkv.adapters.http.options.EdgeOptions;
import io.raftkv.adapters.http.options.HttpOptions;
import io.raftkv.adapters.http.routes.AllRoutes;
import io.raftkv.application.admission.AdmissionControl;
import io.raftkv.application.admission.ClusterLoad;
import io.raftkv.application.admission.ClusterTokens;
import io.raftkv.application.admission.LocalOnly;
import io.raftkv.application.admission.MetricsAuth;
import io.raftkv.application.admission.SecurityGate;
import io.raftkv.application.admission.ServerTls;
import io.raftkv.application.admission.SlowRequests;
import io.raftkv.application.admission.UseCases;
import io.raftkv.application.api.Deadlines;
import io.raftkv.application.api.admin.Alarm;
import io.raftkv.application.api.admin.BackupEncryption;
import io.raftkv.application.api.admin.DebugArchives;
import io.raftkv.application.api.admin.LeaderPreference;
import io.raftkv.application.api.admin.NodeCondition;
import io.raftkv.application.api.admin.NodeStatus;
import io.raftkv.application.api.admin.NodeStatusProvider;
import io.raftkv.application.api.admin.StoreStatistics;
import io.raftkv.application.api.admin.StoredValues;
import io.raftkv.application.budget.ByteBudget;
import io.raftkv.application.budget.ResponseBudget;
import io.raftkv.application.budget.ResponseLimits;
import io.raftkv.application.clock.StoreTime;
import io.raftkv.application.fairness.Fairness;
import io.raftkv.application.log.LogSnapshots;
import io.raftkv.application.port.auth.RateLimiter;
import io.raftkv.application.port.log.ReadBarrier;
import io.raftkv.application.shard.rpc.ShardTransport;
import io.raftkv.application.store.ReplicatedStore;
import io.raftkv.application.store.TtlSweeper;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.mvcc.Retention;
import io.raftkv.domain.shard.ShardCommand;
import io.raftkv.testkit.NoStandby;
import io.raftkv.testkit.ScriptedCluster;
import io.raftkv.testkit.ScriptedLog;
import io.raftkv.testkit.ScriptedShards;
import io.raftkv.testkit.TestStore;
import io.raftkv.testkit.access.AccessUseCases;
import io.raftkv.testkit.time.RealTime;
import io.raftkv.testkit.tls.CertificateSpec;
import io.raftkv.testkit.tls.TestCa;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/** An HTTP endpoint on a free loopback port, with the real store over a log in memory. */
public final class ServedStore implements AutoCloseable {
  public static final int REQUEST_BYTES_MAX = 1 << 20;
  public static final String STANDBY_TOKEN = "the-token-of-both-sites";
  private static final int CONNECTIONS_MAX = 4_000;

  /** Whether to use HTTPS. The build runs some tests a second time with HTTPS. */
  private static final boolean OVER_TLS = Boolean.getBoolean("raftkv.http.tls");

  private static final class Certificates {
    static final TestCa AUTHORITY = TestCa.named("authority");
    static final SSLContext SERVER = AUTHORITY.context(AUTHORITY.issue(CertificateSpec.server()));
    static final SSLContext CLIENT = AUTHORITY.context(null);
  }

  public final AtomicLong millis = new AtomicLong(1_700_000_000_000L);
  public volatile boolean knowsTime = true;
  private volatile List<Long> otherMeanings = List.of();
  public final ScriptedLog log;
  public final ScriptedCluster cluster = new ScriptedCluster();
  public final ScriptedShards shards = new ScriptedShards();
  public final ScriptedBackups backups = new ScriptedBackups();
  public final ResponseBudget responses =
      new ResponseBudget(
          new ResponseLimits(8 << 20, 4 << 20, 8 << 20, 8 << 20, 500_000),
          Duration.ofMillis(200),
          System::nanoTime,
          CompletableFuture.delayedExecutor(20, TimeUnit.MILLISECONDS),
          RealTime.SCHEDULER);
  public final HttpOptions options;
  public final HttpEndpoint endpoint;
  public final Queue<String> observed = new ConcurrentLinkedQueue<>();
  public final TtlSweeper expiry;
  public final AccessUseCases useCases;
  public final TestStore live;
  private final UseCases served;
  public volatile String metrics = "# EOF\n";
  public volatile DebugArchives debugArchives =
      _ -> CompletableFuture.completedFuture(ByteBuffer.allocate(1));
  public volatile @Nullable NodeCondition condition;
  public volatile boolean hasCaughtUp = true;
  public volatile CompletableFuture<Boolean> readable = CompletableFuture.completedFuture(true);
  public volatile NodeStatus status =
      new NodeStatus("standalone", "standalone", "127.0.0.1:8080", null, null, null);

  /** The settings of the endpoint. */
  public static final class Setup {
    public Duration readTimeout = Duration.ofSeconds(10);
    public Duration writeTimeout = Duration.ofSeconds(10);
    public int requestBytesMax = REQUEST_BYTES_MAX;
    public int etcdBytesMax;
    public int connectionsMax = CONNECTIONS_MAX;
    public @Nullable String clusterToken;
    public EdgeOptions edge = EdgeOptions.PLAIN;
    public RateLimiter limiter = RateLimiter.NONE;
    public boolean locked;
    public MetricsAuth metricsAuth = MetricsAuth.ALWAYS;
    public @Nullable ServerTls tls =
        OVER_TLS
            ? new ServerTls(
                () -> Certificates.SERVER, false, false, List.of("TLSv1.3", "TLSv1.2"), List.of())
            : null;

    public Setup with(Consumer<Setup> change) {
      change.accept(this);
      return this;
    }
  }

  public ServedStore() throws IOException {
    this(new Setup());
  }

  /** Starts an endpoint of a cluster with this token. */
  public ServedStore(String clusterToken) throws IOException {
    this(new Setup().with(setup -> setup.clusterToken = clusterToken));
  }

  public ServedStore(Duration readTimeout) throws IOException {
    this(new Setup().with(setup -> setup.readTimeout = readTimeout));
  }

  public ServedStore(Duration readTimeout, Duration writeTimeout) throws IOException {
    this(
        new Setup()
            .with(setup -> setup.readTimeout = readTimeout)
            .with(setup -> setup.writeTimeout = writeTimeout));
  }

  public ServedStore(Duration readTimeout, int requestBytesMax) throws IOException {
    this(
        new Setup()
            .with(setup -> setup.readTimeout = readTimeout)
            .with(setup -> setup.requestBytesMax = requestBytesMax));
  }

  /** Starts an endpoint with these settings for proxies and browsers, and this rate limit. */
  public ServedStore(EdgeOptions edge, RateLimiter limiter) throws IOException {
    this(new Setup().with(setup -> setup.edge = edge).with(setup -> setup.limiter = limiter));
  }

  /** Starts an endpoint with these TLS settings. */
  public ServedStore(ServerTls tls) throws IOException {
    this(
        new Setup()
            .with(setup -> setup.readTimeout = Duration.ofSeconds(2))
            .with(setup -> setup.tls = tls));
  }

  /**
   * Starts an endpoint that checks credentials. It has an admin, with the secrets in {@link
   * AccessUseCases}.
   */
  public static ServedStore locked(Consumer<Setup> more) throws IOException {
    ServedStore store = new ServedStore(new Setup().with(setup -> setup.locked = true).with(more));
    store.useCases.createFirstAdmin();
    return store;
  }

  public ServedStore(Setup setup) throws IOException {
    InstantSource clock = new ScriptedTime();
    live = new TestStore(ScriptedLog::new, new Retention(50, 1 << 24), clock);
    log = (ScriptedLog) live.log();
    ReplicatedStore store = live.store();
    useCases = live.access(setup.locked);
    expiry = new TtlSweeper(live.machine(), live.groupCommit(), clock, () -> true);
    options = optionsOf(setup);
    AdmissionControl admission =
        new AdmissionControl(
            useCases.access(),
            setup.limiter,
            RealTime.SCHEDULER,
            SecurityGate.OPEN,
            LocalOnly.OFF,
            Fairness.withDefaults(RealTime.SCHEDULER));
    served =
        new UseCases(
            admission,
            useCases.sessions(),
            useCases.accounts(),
            useCases.roles(),
            new LogSnapshots(log, ReadBarrier.ALONE),
            BackupEncryption.NONE,
            StoredValues.NONE,
            backups,
            seconds -> debugArchives.create(seconds),
            new Node(store),
            cluster,
            shards,
            new Deadlines(clock),
            SlowRequests.NONE,
            new ClusterLoad(
                "n1",
                admission.fairness().account(),
                SlowRequests.NONE,
                List::of,
                ShardTransport.NONE),
            responses,
            new ByteBudget(
                8L * setup.requestBytesMax, 3 * 8L * setup.requestBytesMax, RealTime.SCHEDULER),
            NoStandby.ROLE,
            NoStandby.FEED);
    endpoint =
        HttpEndpoint.start(
            options,
            served,
            () -> metrics,
            (method, template, code, nanos, received, sent) ->
                observed.add(method + " " + template + " " + code + " " + received + " " + sent));
  }

  private static HttpOptions optionsOf(Setup setup) {
    return new HttpOptions(
        "127.0.0.1",
        0,
        setup.requestBytesMax,
        4096,
        setup.connectionsMax,
        setup.readTimeout,
        setup.writeTimeout,
        "1.2.3",
        true,
        setup.locked ? setup.metricsAuth : MetricsAuth.WITH_TENANTS,
        new ClusterTokens(setup.clusterToken == null ? List.of() : List.of(setup.clusterToken)),
        new ClusterTokens(List.of(STANDBY_TOKEN)),
        setup.edge,
        setup.tls,
        setup.etcdBytesMax);
  }

  /** Adds a shard to the shard map, against which callers are authorized. */
  public void addShard(String prefix) {
    KeyRange range = KeyRange.prefix(Key.of(prefix).toByteArray());
    ShardCommand step = new ShardCommand.Add(range, Map.of("n1", "host:7000"), false);
    var _ = live.groupCommit().submit(new Command.ShardOp(step)).join();
  }

  /**
   * Returns the observed requests once there are at least this many. A request may be reported
   * after its client has the response.
   */
  public List<String> observed(int least) {
    long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(10);
    while (observed.size() < least && System.nanoTime() < deadline) {
      LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(1));
    }
    return List.copyOf(observed);
  }

  /** The condition that the node reports, with one alarm. */
  public static final NodeCondition CONDITION =
      new NodeCondition(
              7,
              61_500,
              4_096,
              1 << 30,
              5_000,
              1_700_000_000_000L,
              41,
              "8f6d",
              List.of(new Alarm("store_full", "delete keys", 1_700_000_001_000L)),
              List.of("12ab"),
              LeaderPreference.NEUTRAL,
              1 << 30,
              "",
              -1,
              null)
          .withLimitAndCommit(1 << 20, "0123abcd");

  private final class Node implements NodeStatusProvider {
    private final ReplicatedStore store;

    Node(ReplicatedStore store) {
      this.store = store;
    }

    @Override
    public NodeStatus status() {
      return status;
    }

    @Override
    public @Nullable NodeCondition condition() {
      return condition;
    }

    @Override
    public CompletableFuture<Boolean> whenReadable() {
      return readable;
    }

    @Override
    public boolean hasCaughtUp() {
      return hasCaughtUp;
    }

    @Override
    public StoreStatistics statistics() {
      return store.statistics();
    }
  }

  /** Returns the endpoint's routes. */
  public Routes routes() {
    return AllRoutes.of(options, served, () -> "");
  }

  /** Returns the number of open watches. */
  public int watches() {
    return live.watches().watches();
  }

  public void stopWatches() {
    live.watches().stop();
  }

  /** Connects with a small receive buffer, so that unread input soon blocks the server. */
  public RawHttp connectWithSmallWindow() throws IOException {
    return RawHttp.withSmallWindow(endpoint.address(), clientContext());
  }

  private static @Nullable SSLContext clientContext() {
    return OVER_TLS ? Certificates.CLIENT : null;
  }

  public RawHttp connect() throws IOException {
    return new RawHttp(endpoint.address(), clientContext());
  }

  /** Sets the other times that the store takes each time to mean, too. */
  public void alsoMeans(List<Long> millis) {
    otherMeanings = millis;
  }

  private final class ScriptedTime implements StoreTime {
    @Override
    public Instant instant() {
      return Instant.ofEpochMilli(millis.get());
    }

    @Override
    public boolean settle() {
      return knowsTime;
    }

    @Override
    public List<Long> otherMeanings(long atMillis) {
      return otherMeanings;
    }
  }

  @Override
  public void close() {
    live.watches().stop();
    try {
      var _ = endpoint.stop(Duration.ofSeconds(1));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted while the endpoint stopped", e);
    } finally {
      live.close();
    }
  }
}
