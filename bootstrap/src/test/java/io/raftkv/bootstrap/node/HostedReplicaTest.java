package io.raftkv.bootstrap.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.raftkv.adapters.raft.RaftGroup;
import io.raftkv.adapters.raft.network.PeerNetwork;
import io.raftkv.adapters.raft.options.BatchLimits;
import io.raftkv.adapters.raft.options.NetworkOptions;
import io.raftkv.adapters.raft.options.RaftMemory;
import io.raftkv.adapters.raft.options.RaftOptions;
import io.raftkv.adapters.raft.options.StartMode;
import io.raftkv.adapters.storage.cache.NoPointReadCache;
import io.raftkv.adapters.storage.cipher.DataKeys;
import io.raftkv.adapters.storage.codec.StorageBatchCodec;
import io.raftkv.adapters.storage.member.MemberSnapshots;
import io.raftkv.adapters.storage.value.GroupValues;
import io.raftkv.application.api.Refusal;
import io.raftkv.application.clock.StoreClock;
import io.raftkv.application.group.Group;
import io.raftkv.application.group.GroupOptions;
import io.raftkv.application.group.GroupPorts;
import io.raftkv.application.log.CommitOptions;
import io.raftkv.application.port.log.Replication;
import io.raftkv.application.port.log.ValueLog;
import io.raftkv.application.shard.host.HostedReplica;
import io.raftkv.bootstrap.health.DiskLatency;
import io.raftkv.bootstrap.logging.Log4jServerLog;
import io.raftkv.bootstrap.metrics.RaftMeters;
import io.raftkv.bootstrap.metrics.WalMeters;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.mvcc.Retention;
import io.raftkv.domain.shard.Shard;
import io.raftkv.testkit.LoopbackPort;
import io.raftkv.testkit.time.RealTime;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A replica keeps its files while its group may count on them, and never votes after a loss. These
 * tests use real files and Ratis, so they cannot be in the application.
 */
final class HostedReplicaTest {
  private static final Duration SECOND = Duration.ofSeconds(1);

  private final int port = LoopbackPort.next();
  private final String absent = "127.0.0.1:" + LoopbackPort.next();
  private final Shard forming =
      new Shard(
          1,
          KeyRange.ALL,
          Shard.Stage.FILLING,
          0,
          0,
          Map.of("n1", "127.0.0.1:" + port, "n2", absent),
          0,
          false);
  private final Shard serving = forming.withEpoch(1).withStage(Shard.Stage.SERVING, 0);
  private final PeerNetwork network =
      new PeerNetwork(
          new NetworkOptions(
              "n1",
              "1",
              "127.0.0.1:" + port,
              List.of(InetSocketAddress.createUnresolved("127.0.0.1", port)),
              null,
              List::of,
              new RaftMemory(() -> 64 << 20, 16 << 20, 64 << 20, 64 << 20, 24 << 20)),
          () -> null);
  private final ScheduledExecutorService watching = Executors.newSingleThreadScheduledExecutor();
  private ShardFolders folders;
  private HostedReplica hosted;
  private BooleanSupplier isRemoved = () -> false;
  private long nanos;

  @BeforeEach
  void begin(@TempDir Path folder) {
    folders = new ShardFolders(folder, folder.resolve("raft"));
    hosted = host();
  }

  @AfterEach
  void end() {
    hosted.stop();
    network.close();
    watching.shutdown();
  }

  private HostedReplica host() {
    return new HostedReplica(
        1,
        "n1",
        folders,
        this::create,
        _ -> isRemoved.getAsBoolean(),
        Runnable::run,
        () -> nanos,
        new Log4jServerLog());
  }

  private Group create(Map<String, String> initialMembers) {
    MeterRegistry registry = new SimpleMeterRegistry();
    WalMeters meters = new WalMeters(registry, new DiskLatency());
    RaftOptions raft =
        new RaftOptions(
            "shard-1",
            folders.log(1),
            MemberSnapshots.memberFile(folders.data(1)),
            DataKeys.none(),
            initialMembers.isEmpty()
                ? new StartMode.Join()
                : new StartMode.CreateTogether(initialMembers),
            SECOND,
            SECOND.multipliedBy(2),
            SECOND,
            1 << 20,
            BatchLimits.DEFAULT);
    return new Group(
        new GroupOptions(
            new Retention(100, 1 << 20),
            new CommitOptions(true, 10, 1 << 10, Duration.ZERO, 100, 1 << 20, SECOND),
            1 << 20),
        new GroupPorts(
            _ ->
                new RaftGroup(
                    raft,
                    network,
                    new MemberSnapshots(
                        folders.data(1),
                        DataKeys.none(),
                        GroupValues.off(),
                        1_000,
                        () -> 1,
                        meters),
                    new StorageBatchCodec(),
                    RaftMeters.ofShard(registry, meters),
                    StoreClock.trusting("n1", InstantSource.system(), System::nanoTime)),
            ValueLog.NONE,
            new NoPointReadCache()),
        RealTime.environment(InstantSource.system()),
        watching);
  }

  private void createAndStop() {
    hosted.reconcile(forming, true);
    hosted.stop();
    hosted = host();
  }

  private void tickLater(@Nullable Shard shard) {
    nanos += 4 * SECOND.toNanos();
    hosted.reconcile(shard, false);
  }

  private Replication replication() {
    return Objects.requireNonNull(hosted.group()).replication();
  }

  @Test
  void aNodeThatMayHaveLostFilesWaitsToBeAdmitted() {
    tickLater(forming);
    assertFalse(folders.hasMember(1));
    assertEquals(Refusal.RECOVERING, replication().log().unavailableReason());
  }

  @Test
  void anInitialMemberThatRestartsLearnsTheOthersAgain() {
    createAndStop();
    hosted.resume();
    tickLater(forming);
    assertEquals(2, replication().cluster().lastReported().size());
  }

  @Test
  void theShardMapAloneDoesNotDeleteAReplica() {
    Shard elsewhere = serving.withReplicas(Map.of("n2", absent));
    hosted.reconcile(forming, true);
    tickLater(elsewhere);
    assertNotNull(hosted.group());
    isRemoved = () -> true;
    tickLater(elsewhere);
    assertFalse(folders.hasMember(1));
  }

  @Test
  void aReplicaThatIsAdmittedAgainRightAfterTheCheckKeepsItsFiles() {
    hosted.reconcile(forming, true);
    isRemoved =
        () -> {
          isRemoved = () -> false;
          return true;
        };

    tickLater(serving.withReplicas(Map.of("n2", absent)));

    assertTrue(folders.hasMember(1));
    assertNotNull(hosted.group());
  }

  @Test
  void filesThatDoNotOpenStayUntilTheGroupGoesOnWithoutThem() throws IOException {
    createAndStop();
    Files.writeString(MemberSnapshots.memberFile(folders.data(1)), "damaged");
    hosted.resume();
    tickLater(serving);
    assertTrue(folders.hasMember(1));
    assertFalse(hosted.isStarting());
    isRemoved = () -> true;
    tickLater(serving);
    assertTrue(hosted.isGone());
  }

  @Test
  void theFilesOfAnEndedShardGoWithItsRow() throws IOException {
    hosted.reconcile(forming, true);
    tickLater(serving.withStage(Shard.Stage.ENDED, 0));
    assertTrue(folders.hasMember(1));
    tickLater(null);
    assertEquals(Set.of(), folders.recover());
  }

  @Test
  void aShardWithoutALeaderDelaysReadinessOnlyBriefly() {
    createAndStop();
    hosted.resume();
    tickLater(serving);
    assertTrue(hosted.isStarting());
    tickLater(serving);
    assertFalse(hosted.isStarting());
  }
}
