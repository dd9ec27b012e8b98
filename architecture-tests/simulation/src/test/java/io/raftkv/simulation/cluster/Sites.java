package io.raftkv.simulation.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.application.api.WriteReply;
import io.raftkv.application.api.admin.Shards;
import io.raftkv.application.api.admin.Standby;
import io.raftkv.application.api.kv.KvRequest;
import io.raftkv.application.api.kv.ReadConsistency;
import io.raftkv.application.api.kv.ReadReply;
import io.raftkv.application.backup.port.ChangeSource;
import io.raftkv.domain.access.Action;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.LogEntry;
import io.raftkv.domain.command.Outcome;
import io.raftkv.domain.command.Precondition;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.key.Value;
import io.raftkv.domain.mvcc.VersionedValue;
import io.raftkv.domain.shard.TransferredKey;
import io.raftkv.domain.state.StateMachine;
import io.raftkv.simulation.engine.RareEvent;
import io.raftkv.simulation.engine.SeededRandom;
import io.raftkv.simulation.engine.SimulatedProcess;
import io.raftkv.simulation.engine.Simulator;
import io.raftkv.simulation.log.CommitObserver;
import io.raftkv.simulation.model.SimulatedUser;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Two sites in one run, and a client that writes to both. Each write puts two new keys, which lie
 * in two shards if the site has any.
 */
final class Sites implements CommitObserver {
  static final Duration CALM = Duration.ofSeconds(10);
  static final Duration RUN_MAX = Duration.ofMinutes(30);

  final Simulator simulator;
  final SimulatedProcess operator;
  final SimulatedCluster east;
  final SimulatedCluster west;
  final Map<Integer, WriteReply> replies = new TreeMap<>();
  final Map<Integer, Long> replyMillis = new TreeMap<>();
  boolean hasOnePrimary;
  boolean isWriting = true;
  int writes;
  private @Nullable Key acknowledged;

  Sites(long seed, boolean isCalm) {
    this(seed, random -> isCalm ? Settings.calm(3, 3, false) : Settings.draw(random).ofStandby());
  }

  Sites(long seed, Function<SeededRandom, Settings> draw) {
    simulator = new Simulator(seed);
    operator = new SimulatedProcess(simulator, "operator", 1);
    Settings settings = draw.apply(simulator.random());
    east = new SimulatedCluster(simulator, settings, this, "e");
    west = new SimulatedCluster(simulator, settings, this, "w");
    east.connectTo(process -> new SimulatedPeerSite(process, west));
    west.connectTo(process -> new SimulatedPeerSite(process, east));
  }

  @Override
  public void created(long group, StateMachine reference) {}

  @Override
  public void committed(long group, LogEntry entry, List<Outcome> outcomes) {
    simulator.check(
        !hasOnePrimary
            || east.first().role().refusesWrites()
            || west.first().role().refusesWrites(),
        () -> "both sites take writes");
  }

  void play(Consumer<Sites> steps) {
    CompletableFuture<?> end = new CompletableFuture<>();
    simulator.after(RUN_MAX, () -> simulator.fail(new AssertionError("the run does not end")));
    operator.start(
        () -> {
          east.start(null);
          west.start(null);
          operator.sleep(CALM);
          var _ = west.changeRole(operator, standby -> standby.follow(false));
          hasOnePrimary = true;
          operator.start(this::writeOn);
          operator.sleep(CALM);
          steps.accept(this);
          end.complete(null);
        });
    Throwable failure = simulator.runUntil(end);
    if (failure != null) {
      throw new AssertionError(simulator.trace().whole(), failure);
    }
  }

  private void writeOn() {
    while (isWriting) {
      operator.sleep(simulator.random().millis(1, 200));
      List<Server> servers = (simulator.random().nextBoolean() ? east : west).servers();
      if (!servers.isEmpty()) {
        int number = writes++;
        checkRead(servers.get(number % servers.size()));
        KvRequest.Batch batch =
            new KvRequest.Batch(List.of(put("a" + number, 0), put("s" + number, 0)), null);
        var _ =
            simulator
                .random()
                .pick(servers)
                .serve(
                    SimulatedUser.ADMIN,
                    Action.WRITE_KEYS,
                    batch::toString,
                    granted -> granted.store().execute(batch))
                .thenAccept(
                    reply ->
                        reply.ifPresent(
                            known -> {
                              replies.put(number, known);
                              replyMillis.put(number, simulator.millis());
                              if (known instanceof WriteReply.Applied) {
                                acknowledged = Key.of("s" + number);
                              }
                            }));
      }
    }
  }

  /** Checks that a node of either site shows the last acknowledged write, or refuses the read. */
  private void checkRead(Server server) {
    Key key = acknowledged;
    if (hasOnePrimary && key != null) {
      var _ =
          server
              .serve(
                  SimulatedUser.ADMIN,
                  Action.READ_KEYS,
                  () -> "a read of " + key,
                  granted -> granted.store().get(key, ReadConsistency.LINEARIZABLE))
              .thenAccept(
                  reply ->
                      simulator.check(
                          !hasOnePrimary || !(reply.orElse(null) instanceof ReadReply.NotFound),
                          () -> server.name() + " lacks the acknowledged " + key));
    }
  }

  /** Writes a key at the first primary, in whichever shard. */
  void write(String key) {
    KvRequest.Put put = new KvRequest.Put(put(key, 0), null);
    var _ =
        east.servers()
            .getFirst()
            .serve(
                SimulatedUser.ADMIN,
                Action.WRITE_KEYS,
                put::toString,
                granted -> granted.store().execute(put))
            .join();
  }

  void switchTo(SimulatedCluster next) {
    var _ = next.changeRole(operator, standby -> standby.promote(Standby.Promotion.PLANNED));
  }

  void rest() {
    isWriting = false;
    operator.sleep(CALM.multipliedBy(3));
  }

  /**
   * Checks that the site has whole writes, none that was refused, and all that were acknowledged
   * before a time.
   */
  void checkWrites(SimulatedCluster site, long beforeMillis) {
    Map<Key, VersionedValue> keys = site.keys();
    assertFalse(keys.isEmpty());
    replies.forEach(
        (number, reply) -> {
          boolean isThere = keys.containsKey(Key.of("a" + number));
          assertEquals(isThere, keys.containsKey(Key.of("s" + number)), "write " + number);
          assertFalse(
              isThere
                  ? reply instanceof WriteReply.Refused
                  : reply instanceof WriteReply.Applied
                      && replyMillis.getOrDefault(number, 0L) < beforeMillis,
              "write " + number + " was " + reply);
        });
  }

  void cut() {
    west.nodes()
        .forEach(from -> east.nodes().forEach(to -> east.network().cut(from.name(), to.name())));
  }

  /** Ends a cut after the primary has dropped the history that the standby needs. */
  void reconnectWithGap() {
    var _ = submit(east, put("gap", 0));
    rest();
    dropHistory(east);
    east.network().reconnect();
    rest();
    assertTrue(simulator.counts().containsKey(RareEvent.STANDBY_FELL_BEHIND));
  }

  /** Does to the first group what {@code POST /admin/compact} does. */
  static void dropHistory(SimulatedCluster site) {
    long revision = site.first().view().revision();
    var _ = submit(site, new Command.Compact(revision));
    var _ = submit(site, Command.Expire.droppingHistory(revision));
  }

  void split() {
    east.servers()
        .getFirst()
        .shards()
        .change(new Shards.Split(KeyRange.prefix(new byte[] {'s'})))
        .join();
    operator.sleep(CALM);
    assertEquals(1, east.map().live().size());
  }

  static Command.Put put(String key, long lease) {
    return new Command.Put(
        Key.of(key), Value.of(key), Command.NO_DEADLINE, Precondition.NONE, lease);
  }

  static WriteReply submit(SimulatedCluster site, Command command) {
    return site.servers().getFirst().first().commit().submit(command).join();
  }

  static Standby.Reply once(SimulatedCluster site, Function<Standby, Standby.Reply> change) {
    return site.servers().getFirst().run(server -> change.apply(server.standby())).join();
  }

  static List<TransferredKey.Content> contents(SimulatedCluster site) {
    return site.keys().values().stream().map(VersionedValue::content).toList();
  }

  /** Restarts a site with another source. */
  void repoint(SimulatedCluster site, Function<SimulatedProcess, ChangeSource> source) {
    site.connectTo(source);
    site.nodes().forEach(Node::crash);
    site.nodes().forEach(Node::start);
    operator.sleep(CALM);
  }

  static void assertAdvises(String advice, Object reply) {
    assertTrue(reply.toString().contains(advice), reply::toString);
  }

  static List<String> problems(SimulatedCluster site) {
    return site.servers().stream()
        .flatMap(server -> Stream.ofNullable(server.standby().status().problem()))
        .toList();
  }
}
