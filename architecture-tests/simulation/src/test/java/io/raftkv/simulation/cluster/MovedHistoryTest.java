package io.raftkv.simulation.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.application.api.WriteReply;
import io.raftkv.application.api.admin.Shards;
import io.raftkv.application.api.auth.AccountReply;
import io.raftkv.application.api.auth.Accounts;
import io.raftkv.application.api.kv.HistoryReply;
import io.raftkv.application.api.kv.KvRequest;
import io.raftkv.application.api.kv.PageQuery;
import io.raftkv.application.api.kv.PageReply;
import io.raftkv.application.api.kv.ReadConsistency;
import io.raftkv.application.api.kv.ReadFailure;
import io.raftkv.application.api.kv.ReadReply;
import io.raftkv.domain.access.Action;
import io.raftkv.domain.access.Role;
import io.raftkv.domain.access.Scope;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.Precondition;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.key.Value;
import io.raftkv.domain.mvcc.KeyEntry;
import io.raftkv.domain.shard.Shard;
import io.raftkv.domain.shard.ShardCommand;
import io.raftkv.simulation.engine.SimulatedProcess;
import io.raftkv.simulation.engine.Simulator;
import io.raftkv.simulation.model.Judge;
import io.raftkv.simulation.model.SimulatedUser;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Reads the past of keys that splits and merges have moved, at nodes with and without the shards.
 */
class MovedHistoryTest {
  private static final ReadConsistency FRESH = ReadConsistency.LINEARIZABLE;
  private static final List<Key> KEYS = Stream.of("a", "m", "p", "s", "z").map(Key::of).toList();
  private static final Key MOVED = Key.of("p");

  private final Simulator simulator = new Simulator(1);
  private final SimulatedProcess client = new SimulatedProcess(simulator, "client", 1);
  private final SimulatedCluster cluster =
      new SimulatedCluster(simulator, Settings.calm(3, 1, true), new Judge(simulator, 0).logs());

  /** The times at which all keys had their first version, their second one, and so on. */
  private final List<Long> times = new ArrayList<>();

  private void play(Runnable steps) {
    CompletableFuture<?> end = new CompletableFuture<>();
    cluster.hasOnlyDisks = true;
    client.start(
        () -> {
          cluster.start(null);
          client.sleep(Sites.CALM);
          writeAll();
          steps.run();
          end.complete(null);
        });
    Throwable failure = simulator.runUntil(end);
    if (failure != null) {
      throw new AssertionError(simulator.trace().whole(), failure);
    }
  }

  private static <R> R send(SimulatedUser user, Server server, KvRequest<R> request) {
    return server
        .serve(
            user, Action.READ_KEYS, () -> "a request", granted -> granted.store().execute(request))
        .join()
        .orElseThrow();
  }

  private <R> R send(KvRequest<R> request) {
    return send(SimulatedUser.ADMIN, cluster.servers().getFirst(), request);
  }

  private static Value valueOf(int round) {
    return Value.of("v".repeat(90 * round));
  }

  private void writeAll() {
    for (Key key : KEYS) {
      assertInstanceOf(
          WriteReply.Applied.class,
          send(
              new KvRequest.Put(
                  new Command.Put(
                      key, valueOf(times.size()), Command.NO_DEADLINE, Precondition.NONE),
                  null)));
    }
    times.add(simulator.millis() + 100);
    client.sleep(Duration.ofSeconds(1));
  }

  private void move(Shards.Request request) {
    assertInstanceOf(
        Shards.Reply.Begun.class, cluster.servers().getFirst().shards().change(request).join());
    client.sleep(Sites.CALM);
    writeAll();
  }

  private static KeyRange range(String from, String to) {
    return new KeyRange(Key.of(from), true, Key.of(to), false);
  }

  private static List<HistoryReply.Event> history(SimulatedUser user, Server server, int limit) {
    List<HistoryReply.Event> all = new ArrayList<>();
    HistoryReply.Events page;
    do {
      long before = all.isEmpty() ? Long.MAX_VALUE : all.getLast().revision();
      page =
          assertInstanceOf(
              HistoryReply.Events.class,
              send(user, server, new KvRequest.History(MOVED, before, limit, FRESH)));
      all.addAll(page.events());
    } while (page.hasMore());
    return all.reversed();
  }

  private long revisionOf(int round) {
    return history(SimulatedUser.ADMIN, cluster.servers().getFirst(), 9).get(round).revision();
  }

  /** Checks that the user reads exactly the rounds of writes from this one on, at every node. */
  private void assertReadsSince(int oldest, SimulatedUser user) {
    for (Server server : cluster.servers()) {
      for (int limit : List.of(1, 2, 9)) {
        assertEquals(
            LongStream.rangeClosed(oldest + 1, times.size()).boxed().toList(),
            history(user, server, limit).stream().map(HistoryReply.Event::version).toList());
      }
      for (int round = 0; round < times.size(); round++) {
        ReadReply reply = send(user, server, new KvRequest.Get(MOVED, 0, FRESH, times.get(round)));
        if (round < oldest) {
          assertInstanceOf(ReadFailure.TimeCompacted.class, reply);
        } else {
          assertEquals(
              valueOf(round), assertInstanceOf(ReadReply.Found.class, reply).versioned().value());
        }
      }
    }
  }

  private void assertLists(int round, boolean reverse) {
    var query =
        new PageQuery(
            List.of(KeyRange.ALL), 0, reverse, 4, Long.MAX_VALUE, FRESH, true, times.get(round));
    var page = assertInstanceOf(PageReply.Page.class, send(new KvRequest.Scan(query)));
    assertEquals(
        (reverse ? KEYS.reversed() : KEYS).subList(0, 4),
        page.entries().stream().map(KeyEntry::key).toList());
    page.entries().forEach(entry -> assertEquals(valueOf(round), entry.versioned().value()));
    assertEquals(KEYS.size(), page.total());
    assertTrue(page.hasMore());
  }

  @Test
  void readsFollowAChainOfSplitsAndMergesAfterARestart() {
    play(
        () -> {
          move(new Shards.Split(range("m", "t")));
          move(new Shards.Split(range("p", "t")));
          move(new Shards.Merge(2, 0));
          move(new Shards.Split(range("p", "q")));
          move(new Shards.Merge(1, 3));
          cluster.nodes().forEach(Node::crash);
          cluster.nodes().forEach(Node::start);
          client.sleep(Sites.CALM);

          assertReadsSince(0, SimulatedUser.ADMIN);
          for (int round = 0; round < times.size(); round++) {
            assertLists(round, false);
            assertLists(round, true);
            assertEquals(
                valueOf(round),
                assertInstanceOf(
                        ReadReply.Found.class,
                        send(new KvRequest.Get(MOVED, revisionOf(round), FRESH)))
                    .versioned()
                    .value());
          }
        });
  }

  private PageReply listAtFirstRevision(KeyRange range) {
    return send(
        new KvRequest.Scan(
            new PageQuery(List.of(range), revisionOf(0), false, 9, Long.MAX_VALUE, FRESH)));
  }

  @Test
  void aListAtARevisionCrossesOnlyASplitOfAllItsKeys() {
    play(
        () -> {
          move(new Shards.Split(range("m", "t")));
          assertEquals(
              KEYS.subList(1, 3),
              assertInstanceOf(PageReply.Page.class, listAtFirstRevision(range("m", "t")))
                  .entries()
                  .stream()
                  .map(KeyEntry::key)
                  .toList());
          assertInstanceOf(ReadFailure.Compacted.class, listAtFirstRevision(range("m", "zz")));

          move(new Shards.Merge(1, 0));
          assertInstanceOf(ReadFailure.Compacted.class, listAtFirstRevision(range("m", "t")));
        });
  }

  private void addGuest(Role role) {
    Server server = cluster.servers().getFirst();
    var user = new Accounts.NewUser(SimulatedUser.GUEST.userName(), null, role, Scope.ALL);
    assertInstanceOf(
        AccountReply.Done.class,
        server
            .serve(
                SimulatedUser.ADMIN,
                Action.MANAGE_ACCESS,
                () -> "a user",
                granted -> server.accounts().addUser(granted.caller(), user))
            .join()
            .orElseThrow());
    client.sleep(Sites.CALM);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void aCompactionOfOnlyTheNewShardHoldsInItsSource(int round) {
    play(
        () -> {
          addGuest(Role.WRITE);
          writeAll();
          move(new Shards.Split(range("m", "t")));
          assertReadsSince(0, SimulatedUser.GUEST);
          long revision = revisionOf(round);
          Server leader =
              Objects.requireNonNull(
                  Objects.requireNonNull(cluster.node(cluster.group(1).leaderName())).server());
          Function<KvRequest.Maintenance, WriteReply> inShard =
              request ->
                  leader
                      .serve(
                          SimulatedUser.ADMIN,
                          Action.COMPACT,
                          () -> "a compaction",
                          granted ->
                              Objects.requireNonNull(leader.group(1))
                                  .store()
                                  .forCaller(granted.caller())
                                  .execute(request))
                      .join()
                      .orElseThrow();

          assertInstanceOf(
              WriteReply.Applied.class, inShard.apply(new KvRequest.Compact(revision)));
          assertReadsSince(round, SimulatedUser.GUEST);
          assertReadsSince(0, SimulatedUser.ADMIN);

          assertInstanceOf(
              WriteReply.Applied.class, inShard.apply(new KvRequest.CompactAll(revision)));
          assertReadsSince(round, SimulatedUser.ADMIN);
        });
  }

  @ParameterizedTest
  @CsvSource({"ADMIN, 0", "WRITE, 2"})
  void anEndedShardServesAUserWhomItDoesNotKnow(Role role, int oldest) {
    play(
        () -> {
          move(new Shards.Split(range("m", "t")));
          writeAll();

          assertInstanceOf(WriteReply.Applied.class, send(new KvRequest.Compact(revisionOf(2))));
          move(new Shards.Merge(1, 0));
          addGuest(role);

          assertReadsSince(oldest, SimulatedUser.GUEST);
        });
  }

  @Test
  void anEndedShardStaysUntilItsHistoryIsDropped() {
    play(
        () -> {
          move(new Shards.Split(range("m", "t")));
          move(new Shards.Merge(1, 0));
          client.sleep(Duration.ofMinutes(63));
          assertReadsSince(0, SimulatedUser.ADMIN);

          assertInstanceOf(
              WriteReply.Applied.class,
              send(new KvRequest.CompactAll(KvRequest.CompactAll.NEWEST)));
          client.sleep(Duration.ofSeconds(70));
          assertEquals(List.of(), cluster.map().all());
          assertReadsSince(2, SimulatedUser.ADMIN);
        });
  }

  @Test
  void aNewStandbyRemovesItsEndedShards() {
    new Sites(1, true)
        .play(
            sites -> {
              sites.split();
              var _ = Sites.submit(sites.east, new Command.ShardOp(new ShardCommand.Merge(1, 0)));
              sites.rest();
              assertEquals(
                  List.of(Shard.Stage.ENDED),
                  sites.east.map().all().stream().map(Shard::stage).toList());

              sites.switchTo(sites.west);
              var _ = Sites.once(sites.east, standby -> standby.follow(true));
              assertEquals(List.of(), sites.east.map().all());
            });
  }
}
