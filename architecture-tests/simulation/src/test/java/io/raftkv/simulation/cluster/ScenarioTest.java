package io.raftkv.simulation.cluster;

import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;

import io.raftkv.application.api.Caller;
import io.raftkv.application.api.WriteReply;
import io.raftkv.application.api.admin.Shards;
import io.raftkv.application.api.auth.AccountReply;
import io.raftkv.application.api.auth.Accounts;
import io.raftkv.application.api.kv.KvRequest;
import io.raftkv.application.api.kv.OrderedTransaction;
import io.raftkv.application.api.kv.OrderedTxnReply;
import io.raftkv.domain.access.Action;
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
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The orders of events in which random seeds have found bugs, written out. A seed itself stops
 * reaching its order when the product changes.
 */
class ScenarioTest {
  private static final long SHARD = 1;
  private static final Duration CALM = Duration.ofSeconds(10);

  private final Simulator simulator = new Simulator(1);
  private final SimulatedProcess client = new SimulatedProcess(simulator, "client", 1);
  private final SimulatedCluster cluster =
      new SimulatedCluster(simulator, Settings.calm(4), new Judge(simulator, 0).logs());

  /** Plays the steps on a cluster whose keys with the prefix "s" are a shard on three nodes. */
  private void play(Runnable steps) {
    CompletableFuture<?> end = new CompletableFuture<>();
    client.start(
        () -> {
          cluster.start(null);
          client.sleep(CALM);
          cluster
              .servers()
              .getFirst()
              .shards()
              .change(new Shards.Split(KeyRange.prefix(new byte[] {'s'})))
              .join();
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

  @Test
  void aTransactionThatOnlyReadsObeysARevocationAtNodesThatLag() {
    play(
        () -> {
          Server leader = leaderOf(0);
          String name = SimulatedUser.GUEST.userName();
          asAdmin(
              leader,
              admin ->
                  leader
                      .accounts()
                      .addUser(admin, new Accounts.NewUser(name, null, Role.READ, Scope.ALL)));
          client.sleep(CALM);
          Node lagging =
              cluster.nodes().stream()
                  .filter(node -> !cluster.group(SHARD).members().contains(node.name()))
                  .findFirst()
                  .orElseThrow();
          assertNotEquals(leader.name(), lagging.name());
          assertInstanceOf(
              OrderedTxnReply.Done.class, readAsGuest(requireNonNull(lagging.server())));
          lagging.disk().slowDown(Duration.ofSeconds(2));
          UUID guest = requireNonNull(cluster.first().authState().user(name)).id();

          asAdmin(leader, admin -> leader.accounts().setDisabled(admin, guest, true));

          assertInstanceOf(
              OrderedTxnReply.Failed.class, readAsGuest(requireNonNull(lagging.server())));
        });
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
    return server
        .serve(
            SimulatedUser.GUEST,
            Action.READ_KEYS,
            () -> "a read",
            granted -> granted.store().txn(transaction, null))
        .join()
        .orElseThrow();
  }

  private void checkTimeToLive(Server server, String... keys) {
    long deadline = server.process().clock().millis() + 60_000;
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
