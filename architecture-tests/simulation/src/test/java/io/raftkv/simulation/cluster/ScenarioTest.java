package io.raftkv.simulation.cluster;

import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.application.api.Caller;
import io.raftkv.application.api.Origin;
import io.raftkv.application.api.WriteReply;
import io.raftkv.application.api.admin.Shards;
import io.raftkv.application.api.auth.AccountReply;
import io.raftkv.application.api.auth.Accounts;
import io.raftkv.application.api.kv.KeyValueStore;
import io.raftkv.application.api.kv.KvRequest;
import io.raftkv.application.api.kv.LeaseReply;
import io.raftkv.application.api.kv.OrderedTransaction;
import io.raftkv.application.api.kv.OrderedTxnReply;
import io.raftkv.application.plan.PlanWriter;
import io.raftkv.application.plan.Reads;
import io.raftkv.application.plan.WriteLimits;
import io.raftkv.domain.access.Action;
import io.raftkv.domain.access.Denial;
import io.raftkv.domain.access.Role;
import io.raftkv.domain.access.Scope;
import io.raftkv.domain.access.User;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.Precondition;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.key.Value;
import io.raftkv.domain.mvcc.VersionedValue;
import io.raftkv.simulation.engine.SimulatedProcess;
import io.raftkv.simulation.engine.Simulator;
import io.raftkv.simulation.model.Judge;
import io.raftkv.simulation.model.SimulatedUser;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The orders of events in which random seeds or readers have found bugs, written out. A seed itself
 * stops reaching its order when the product changes.
 */
class ScenarioTest {
  private static final long SHARD = 1;
  private static final Duration CALM = Duration.ofSeconds(10);

  private final Simulator simulator = new Simulator(1);
  private final SimulatedProcess client = new SimulatedProcess(simulator, "client", 1);
  private SimulatedCluster cluster = newCluster(3, true);

  private SimulatedCluster newCluster(int replicas, boolean hasUsers) {
    return new SimulatedCluster(
        simulator, Settings.calm(4, replicas, hasUsers), new Judge(simulator, 0).logs());
  }

  /** Plays the steps on a cluster whose keys with the prefix "s" are a shard. */
  private void play(Runnable steps) {
    playWithoutShard(
        () -> {
          split();
          steps.run();
        });
  }

  private void split() {
    leaderOf(0).shards().change(new Shards.Split(KeyRange.prefix(new byte[] {'s'}))).join();
    // Some scenarios need a node that neither has the shard nor leads the first group.
    Set<String> holders = requireNonNull(cluster.map().find(SHARD)).replicas().keySet();
    if (!holders.contains(leaderOf(0).name())) {
      leaderOf(0).members().transfer(Collections.min(holders)).join();
    }
    client.sleep(CALM);
  }

  private void playWithoutShard(Runnable steps) {
    CompletableFuture<?> end = new CompletableFuture<>();
    client.start(
        () -> {
          cluster.start(null);
          client.sleep(CALM);
          steps.run();
          end.complete(null);
        });
    Throwable failure = simulator.runUntil(end);
    if (failure != null) {
      throw new AssertionError(simulator.trace().whole(), failure);
    }
  }

  @Test
  void aRemovedNodeThatKeepsRunningLeavesTheShardThatItLeads() {
    play(
        () -> {
          String leader = leaderOf(SHARD).name();
          Server other = serverOtherThan(leader);
          for (int attempt = 0;
              attempt < 3 && cluster.group(0).members().contains(leader);
              attempt++) {
            other.members().remove(leader).join();
            client.sleep(CALM);
          }

          assertFalse(cluster.group(0).members().contains(leader));
          assertFalse(cluster.group(SHARD).members().contains(leader));
        });
  }

  @Test
  void aReplicaGetsNoLeadershipBeforeItHasAppliedItsLog() {
    play(
        () -> {
          Server leader = leaderOf(SHARD);
          cluster.group(SHARD).holdFollowers(true);
          for (int i = 0; i < 150; i++) {
            checkTimeToLive(leader, "s1");
          }
          leader
              .members()
              .transfer(leader.name())
              .join(); // it now leads two groups more than others
          client.sleep(CALM.multipliedBy(2));
          assertEquals(leader.name(), cluster.group(0).leaderName());
          assertEquals(leader.name(), cluster.group(SHARD).leaderName());

          cluster.group(SHARD).holdFollowers(false);
          client.sleep(CALM.multipliedBy(2));
          assertNotEquals(leader.name(), cluster.group(SHARD).leaderName());
        });
  }

  @Test
  void aSlowNodeLosesAllItsGroupsWithinFiveSecondsAndGetsNoneBack() {
    play(
        () -> {
          Server slow = leaderOf(SHARD);
          slow.members().transfer(slow.name()).join();
          Server healthy = serverOtherThan(slow.name());
          writeFor(healthy, Duration.ofSeconds(3));

          requireNonNull(cluster.node(slow.name())).disk().slowDown(Duration.ofMillis(400));
          writeFor(healthy, Duration.ofSeconds(5));

          for (int i = 0; i < 12; i++) {
            assertFalse(leaders().contains(slow.name()));
            assertTrue(writeFor(healthy, Duration.ofSeconds(5)) > 50);
          }
        });
  }

  @Test
  void equallySlowDisksMoveNoLeader() {
    play(
        () -> {
          Server server = leaderOf(0);
          writeFor(server, CALM.multipliedBy(2)); // until the balancer has done its work
          List<String> before = leaders();

          cluster.nodes().forEach(node -> node.disk().slowDown(Duration.ofMillis(400)));

          for (int i = 0; i < 30; i++) {
            assertTrue(writeFor(server, Duration.ofSeconds(2)) > 0);
            assertEquals(before, leaders());
          }
        });
  }

  private List<String> leaders() {
    return List.of(leaderOf(0).name(), leaderOf(SHARD).name());
  }

  /** Writes to both groups in turn, and returns the number of acknowledged writes. */
  private int writeFor(Server server, Duration time) {
    int acknowledged = 0;
    for (long began = simulator.nanos(); !simulator.hasPassed(time, began); ) {
      Key key = Key.of(acknowledged % 2 == 0 ? "a" : "s");
      WriteReply reply =
          as(
              SimulatedUser.ADMIN,
              server,
              store -> store.put(key, Value.EMPTY, null, Precondition.NONE, null));
      acknowledged += reply instanceof WriteReply.Applied ? 1 : 0;
      client.sleep(Duration.ofMillis(50));
    }
    return acknowledged;
  }

  @ParameterizedTest(name = "the clock of n{0} is two hours behind")
  @ValueSource(ints = {1, 2, 3, 4})
  void aWrongClockChangesNoTimeToLiveInAnyShard(int wrong) {
    play(
        () -> {
          cluster.nodes().get(wrong - 1).setClockError(-Duration.ofHours(2).toMillis());
          for (Server server : cluster.servers()) {
            checkTimeToLive(server, "s1");
            checkTimeToLive(server, "a", "s2");
          }
        });
  }

  @ParameterizedTest(name = "a clock is off by {0} hours")
  @ValueSource(ints = {-2, 2})
  void aRevertKeepsDeadlinesAtANodeWithAWrongClock(int hours) {
    play(
        () -> {
          cluster.nodes().getFirst().setClockError(Duration.ofHours(hours).toMillis());
          Server server = cluster.servers().getFirst();
          for (String key : List.of("a", "s1")) {
            var old =
                new Command.Put(
                    Key.of(key), Value.EMPTY, simulator.millis() + 60_000, Precondition.NONE);
            var _ =
                as(
                    SimulatedUser.ADMIN,
                    server,
                    store ->
                        new PlanWriter(
                                new Reads(store, server.process().pool()), WriteLimits.NONE, null)
                            .writeEach(List.of(new PlanWriter.Write(old.key(), old, 0)), _ -> 0));
            checkMinuteLeft(server, key);
          }
        });
  }

  @Test
  void aTransactionThatOnlyReadsObeysARevocationAtNodesThatLag() {
    play(
        () -> {
          Server leader = leaderOf(0);
          UUID guest = addGuest(leader);
          assertInstanceOf(OrderedTxnReply.Done.class, readAsGuest(outsideShard()));
          Server lagging = slowedDown(outsideShard());

          asAdmin(leader, admin -> leader.accounts().setDisabled(admin, guest, true));

          assertInstanceOf(OrderedTxnReply.Failed.class, readAsGuest(lagging));
        });
  }

  @Test
  void aTransactionThatOnlyReadsNeedsCredentialsAtNodesThatLag() {
    cluster = newCluster(3, false);
    play(
        () -> {
          Server leader = leaderOf(0);
          assertInstanceOf(OrderedTxnReply.Done.class, readAsGuest(outsideShard()));
          Server lagging = slowedDown(outsideShard());
          Caller anybody = new Caller.Unchecked(Origin.of("client", true, "request"));
          var root = new Accounts.NewUser("root", "a-long-password", Role.ADMIN, Scope.ALL);
          assertInstanceOf(
              AccountReply.Done.class, leader.accounts().addUser(anybody, root).join());

          assertInstanceOf(AccountReply.Done.class, leader.roles().enableAuth(anybody).join());

          assertEquals(
              new OrderedTxnReply.Failed(new WriteReply.Denied(Denial.NO_CREDENTIAL)),
              readAsGuest(lagging));
        });
  }

  @Test
  void aLeaseKeepsKeysInShardsThatHaveLeftTheScopeAtNodesThatLag() {
    play(
        () -> {
          Server leader = leaderOf(0);
          UUID guest = addGuest(leader);
          long lease = 7;
          var put =
              new Command.Put(
                  Key.of("s1"), Value.EMPTY, Command.NO_DEADLINE, Precondition.NONE, lease);
          assertInstanceOf(
              LeaseReply.Done.class,
              asGuest(leader, store -> store.leases().grant(Duration.ofHours(1), lease)));
          assertInstanceOf(
              WriteReply.Applied.class, asGuest(leader, store -> store.put(put, null)));
          Server lagging = slowedDown(outsideShard());

          asAdmin(
              leader,
              admin -> leader.accounts().setScope(admin, guest, Scope.of(List.of(Key.of("z")))));

          assertEquals(
              new LeaseReply.Failed<>(new WriteReply.Denied(Denial.SCOPE)),
              asGuest(lagging, store -> store.leases().revoke(lease)));
        });
  }

  @Test
  void aNodeThatHasTheOnlyCopyOfAShardIsNotRemovedWhileItIsDown() {
    cluster = newCluster(1, true);
    play(
        () -> {
          Node holder = requireNonNull(cluster.node(leaderOf(SHARD).name()));
          Node asked = requireNonNull(cluster.node(outsideShard().name()));
          var move = new Shards.MoveReplica(SHARD, holder.name(), asked.name());
          var _ = leaderOf(0).shards().change(move).join();
          cluster.nodes().forEach(Node::crash); // so that no node has a report of the holder
          cluster.nodes().stream().filter(node -> !node.equals(holder)).forEach(Node::start);
          client.sleep(CALM);
          assertEquals(List.of(holder.name()), cluster.group(SHARD).members());
          assertEquals(
              Set.of(asked.name()), requireNonNull(cluster.map().find(SHARD)).replicas().keySet());

          var _ = requireNonNull(asked.server()).members().remove(holder.name()).join();

          assertTrue(cluster.group(0).members().contains(holder.name()));
        });
  }

  @Test
  void aNodeThatHasNotHeardOfTheFirstShardChecksTheKeysOfALeaseThere() {
    playWithoutShard(
        () -> {
          Server leader = leaderOf(0);
          UUID guest = addGuest(leader);
          asAdmin(
              leader,
              admin -> leader.accounts().setScope(admin, guest, Scope.of(List.of(Key.of("z")))));
          client.sleep(CALM);
          Server lagging = serverOtherThan(leader.name());
          lagging.process().pause();
          split();
          long lease = 7;
          var put =
              new Command.Put(
                  Key.of("s1"), Value.EMPTY, Command.NO_DEADLINE, Precondition.NONE, lease);
          assertInstanceOf(
              LeaseReply.Done.class,
              as(
                  SimulatedUser.ADMIN,
                  leader,
                  store -> store.leases().grant(Duration.ofHours(1), lease)));
          assertInstanceOf(
              WriteReply.Applied.class,
              as(SimulatedUser.ADMIN, leader, store -> store.put(put, null)));
          // It applies the missed entries in several steps, which together must not time out.
          requireNonNull(cluster.node(lagging.name())).disk().slowDown(Duration.ofMillis(300));
          lagging.process().resume();

          assertEquals(
              new LeaseReply.Failed<>(new WriteReply.Denied(Denial.SCOPE)),
              asGuest(lagging, store -> store.leases().revoke(lease)));
        });
  }

  @Test
  void aNodeThatHasTheOnlyCopyOfAShardIsNotRemovedWhileItStarts() {
    cluster = newCluster(1, true);
    play(
        () -> {
          Node holder = requireNonNull(cluster.node(leaderOf(SHARD).name()));
          Server asked = outsideShard();
          if (holder.name().equals(leaderOf(0).name())) {
            var _ = asked.members().stepDown().join();
            client.sleep(CALM);
          }
          var _ =
              asked
                  .shards()
                  .change(new Shards.MoveReplica(SHARD, holder.name(), asked.name()))
                  .join();
          holder.crash();
          holder.start();

          var _ = asked.members().remove(holder.name()).join();

          assertTrue(
              cluster.group(0).members().contains(holder.name())
                  || cluster.group(SHARD).members().contains(asked.name()));
        });
  }

  /** Four voters of which two have lost their files have no quorum, so that is no fair fault. */
  @Test
  void theNodeThatReplacesALostReplicaIsNotWipedWhileItJoins() {
    play(
        () -> {
          Node newcomer = requireNonNull(cluster.node(outsideShard().name()));
          Node lost = requireNonNull(cluster.node(leaderOf(SHARD).name()));
          lost.crash();
          lost.disk().wipe();
          assertTrue(cluster.group(SHARD).canLose(newcomer.name()));

          for (int i = 0; i < 60_000 && !newcomer.disk().hasMember(SHARD); i++) {
            client.sleep(Duration.ofMillis(1));
          }

          assertTrue(newcomer.disk().hasMember(SHARD));
          assertFalse(cluster.group(SHARD).members().contains(newcomer.name()));
          assertFalse(cluster.group(SHARD).canLose(newcomer.name()));
        });
  }

  private UUID addGuest(Server server) {
    String name = SimulatedUser.GUEST.userName();
    asAdmin(
        server,
        admin ->
            server
                .accounts()
                .addUser(admin, new Accounts.NewUser(name, null, Role.WRITE, Scope.ALL)));
    client.sleep(CALM);
    return requireNonNull(cluster.first().authState().user(name)).id();
  }

  /** Returns a server that has no replica of the shard, and does not lead the first group. */
  private Server outsideShard() {
    return cluster.servers().stream()
        .filter(
            one -> !cluster.group(SHARD).members().contains(one.name()) && !one.equals(leaderOf(0)))
        .findFirst()
        .orElseThrow();
  }

  private Server slowedDown(Server server) {
    requireNonNull(cluster.node(server.name())).disk().slowDown(Duration.ofSeconds(2));
    return server;
  }

  private Server leaderOf(long group) {
    return requireNonNull(requireNonNull(cluster.node(cluster.group(group).leaderName())).server());
  }

  private Server serverOtherThan(String name) {
    return cluster.servers().stream()
        .filter(one -> !one.name().equals(name))
        .findFirst()
        .orElseThrow();
  }

  private static void asAdmin(
      Server server, Function<Caller.Known, CompletableFuture<AccountReply<User>>> change) {
    var reply =
        server.serve(
            SimulatedUser.ADMIN,
            Action.MANAGE_ACCESS,
            () -> "a change",
            granted -> change.apply((Caller.Known) granted.caller()));
    assertInstanceOf(AccountReply.Done.class, reply.join().orElseThrow());
  }

  private static OrderedTxnReply readAsGuest(Server server) {
    var read = new OrderedTransaction.Operation.Read(KeyRange.of(Key.of("s1")), false, 1, false);
    var transaction = new OrderedTransaction(List.of(), List.of(read), List.of());
    return asGuest(server, store -> store.txn(transaction, null));
  }

  private static <T> T asGuest(Server server, Function<KeyValueStore, CompletableFuture<T>> use) {
    return as(SimulatedUser.GUEST, server, use);
  }

  private static <T> T as(
      SimulatedUser user, Server server, Function<KeyValueStore, CompletableFuture<T>> use) {
    return server
        .serve(user, Action.WRITE_KEYS, () -> "a request", granted -> use.apply(granted.store()))
        .join()
        .orElseThrow();
  }

  private void checkTimeToLive(Server server, String... keys) {
    long deadline = server.clock().millis() + 60_000;
    KvRequest.Batch batch =
        new KvRequest.Batch(
            Stream.of(keys)
                .<Command.Change>map(
                    key -> new Command.Put(Key.of(key), Value.EMPTY, deadline, Precondition.NONE))
                .toList(),
            null);

    var reply =
        server.serve(
            SimulatedUser.ADMIN,
            Action.WRITE_KEYS,
            () -> "a batch",
            granted -> granted.store().execute(batch));

    assertInstanceOf(WriteReply.Applied.class, reply.join().orElseThrow());
    checkMinuteLeft(server, keys);
  }

  private void checkMinuteLeft(Server server, String... keys) {
    for (String key : keys) {
      VersionedValue stored =
          cluster.group(key.startsWith("s") ? SHARD : 0).reference().keySpace().newest(Key.of(key));
      assertNotNull(stored);
      assertEquals(
          60_000.0,
          (double) (stored.deadlineMillis() - simulator.millis()),
          1_000.0,
          key + " at " + server.name());
    }
  }
}
