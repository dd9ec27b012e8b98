package io.raftkv.testkit.shard;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.application.api.Refusal;
import io.raftkv.application.api.WriteReply;
import io.raftkv.application.api.kv.RangeDeletion;
import io.raftkv.application.api.kv.ReadConsistency;
import io.raftkv.application.api.watch.ResumeToken;
import io.raftkv.application.api.watch.WatchSignal;
import io.raftkv.application.shard.routing.LeaseCopies;
import io.raftkv.application.shard.rpc.FeedRequest;
import io.raftkv.application.shard.rpc.FeedResponse;
import io.raftkv.application.shard.rpc.ShardRequest;
import io.raftkv.application.shard.rpc.ShardResponse;
import io.raftkv.application.shard.rpc.ShardTransport;
import io.raftkv.application.shard.watch.ShardedWatches;
import io.raftkv.application.watch.WatchHub;
import io.raftkv.application.watch.WatchObserver;
import io.raftkv.application.watch.WatchPermit;
import io.raftkv.application.watch.WatchReads;
import io.raftkv.domain.access.AuthRevision;
import io.raftkv.domain.access.Denial;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.Outcome;
import io.raftkv.domain.command.Precondition;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.key.Value;
import io.raftkv.domain.mvcc.Retention;
import io.raftkv.domain.shard.ShardCommand;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Watches over shards, mostly at a node that has none of them. */
final class ShardWatchesTest extends ShardsTestCase {
  private final AtomicInteger responsesToLose = new AtomicInteger();
  private final AtomicLong fetchedBytes = new AtomicLong();
  private final Queue<ShardRequest.Body> requests = new ConcurrentLinkedQueue<>();
  private volatile String deadAddress = "";
  private final InMemoryGroups remote = new InMemoryGroups(groups, this::withFaults);

  private ShardTransport withFaults(ShardTransport network) {
    ShardResponse lost = new ShardResponse.NoResponse(true, "by the test");
    return (address, request, deadline) -> {
      requests.add(request.body());

      return network
          .send(address, request, deadline)
          .thenApply(
              reply -> {
                long bytes = valueBytes(reply);
                fetchedBytes.addAndGet(bytes);
                return address.equals(deadAddress)
                        || (bytes > 0
                            && responsesToLose.getAndUpdate(left -> Math.max(0, left - 1)) > 0)
                    ? lost
                    : reply;
              });
    };
  }

  private static long valueBytes(ShardResponse reply) {
    return reply instanceof FeedResponse.Events(var events)
        ? events.stream()
            .mapToLong(
                event ->
                    event instanceof FeedResponse.FeedEvent.Fragment piece
                            && !piece.change().now().isTombstone()
                        ? piece.change().now().value().size()
                        : 0)
            .sum()
        : 0;
  }

  @AfterEach
  void closeRemote() {
    remote.close();
  }

  private void write(String key, String value) {
    assertInstanceOf(WriteReply.Applied.class, put(store(), key, value));
  }

  /**
   * Lets the node catch up first: one that knows no shard yet takes the revision for a future one.
   */
  private WatchSignal.@Nullable Ended endOfWatchFrom(long revision) {
    assertNull(
        remote.first().readGate().whenReadable(ReadConsistency.LINEARIZABLE).join().refusal());
    return new ShardWatcher(KeyRange.ALL).open(remote, revision, false, null).ended;
  }

  private static List<String> sorted(List<String> texts) {
    return texts.stream().sorted().toList();
  }

  @Test
  void withinOneShardRevisionsAreEnough() throws Exception {
    long id = split(range("m", "p"));
    write("m", "1");
    ShardWatcher watcher = new ShardWatcher(range("m", "n")).begin(remote);
    assertEquals(state(id).view().revision(), watcher.revision);
    watcher.disconnect();
    write("m", "2");
    long next = split(range("m", "o"));
    write("m", "3");
    write("n", "1");

    assertEquals(List.of("m=2", "m=3"), watcher.resume(remote).await(2));
    assertNull(watcher.token);
    assertEquals(state(next).view().revision(), watcher.revision);
  }

  @Test
  void aTokenSurvivesSplitsAndMergesButARevisionDoesNot() throws Exception {
    long first = split(range("m", "p"));
    ShardWatcher watcher = new ShardWatcher(KeyRange.ALL).begin(groups);
    watcher.disconnect();
    assertNotNull(watcher.token);
    write("o", "1");
    long plain = state(first).view().revision();
    assertEquals(WatchSignal.Compacted.OVER_SHARDS, endOfWatchFrom(plain + 1));
    long second = split(range("n", "p"));
    write("o", "2");
    merge(second, first);
    write("o", "3");
    merge(first);
    long merged = state(0).view().revision();
    write("o", "4");

    assertEquals(List.of("o=1", "o=2", "o=3", "o=4"), watcher.resume(remote).await(4));
    assertNull(watcher.token);
    assertEquals(new WatchSignal.Compacted(plain + 1, merged + 1), endOfWatchFrom(plain + 1));
  }

  @Test
  void aTokenWithoutHistoryOrWithoutItsShardIsCompacted() throws Exception {
    long id = split();
    ShardWatcher watcher = new ShardWatcher(KeyRange.ALL).begin(remote);
    watcher.disconnect();
    state(id).retain(new Retention(2, 1 << 20));
    for (int i = 0; i < 10; i++) {
      write("m/a", "" + i);
    }
    assertEquals(WatchSignal.Compacted.OVER_SHARDS, watcher.resume(remote).ended);
    for (long shard : List.of(id, 77L)) {
      ResumeToken foreign =
          new ResumeToken(List.of(new ResumeToken.ShardPosition(shard, 9_999, 0)), List.of());
      assertEquals(
          WatchSignal.Compacted.OVER_SHARDS,
          new ShardWatcher(KeyRange.ALL).open(remote, 0, false, foreign).ended);
    }
  }

  /** The shard gives its key away before it has heard that the lease has ended. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void theEndOfALeaseIsReportedDuringAMerge(boolean intoNeighbour) throws Exception {
    long neighbour = split(range("k", "m"));
    long id = split(range("m", "p"));
    var _ = store().leases().grant(Duration.ofMinutes(5), 7).join();
    ShardWatcher watcher = new ShardWatcher(range("m", "p")).begin(remote);
    Command.Put put = new Command.Put(Key.of("m"), Value.of("1"), 0, Precondition.NONE, 7);
    assertInstanceOf(WriteReply.Applied.class, store().put(put, null).join());
    var _ = groups.first().store().leases().revoke(7).join();
    merge(id, intoNeighbour ? neighbour : 0);
    new LeaseCopies(groups).endOrphans();
    write("n", "1");
    await("a later change", () -> watcher.ended != null || watcher.changes.contains("n=1"));
    assertEquals(List.of("m=1", "m removed", "n=1"), watcher.await(0));
    assertTrue(state(neighbour).ownership().keepsExpired());
  }

  @Test
  void aWatchDoesNotWaitForAGroupThatHasNotFormed() {
    write("m", "1");
    assertInstanceOf(
        Outcome.ShardCommandApplied.class,
        step(new ShardCommand.Add(range("m", "p"), Map.of("n9", "host:9"), false)));
    ShardWatcher watcher = new ShardWatcher(KeyRange.ALL).begin(groups);
    write("m", "2");
    assertEquals(List.of("m=2"), watcher.await(1));
    assertEquals(
        List.of("m=1", "m=2"),
        new ShardWatcher(range("m", "n")).open(groups, 1, false, null).await(2));
  }

  @Test
  void eachInitialKeyComesOnceAndBeforeAllChanges() throws Exception {
    List<String> keys = List.of("a", "m/a", "z");
    keys.forEach(key -> write(key, "1"));
    var _ = split(); // the first group still has a copy
    ShardWatcher watcher = new ShardWatcher(KeyRange.ALL);
    watcher.setReady(false);
    var _ = watcher.open(remote, 0, true, null);
    keys.forEach(key -> write(key, "2"));
    watcher.setReady(true);

    assertEquals(List.of("a=2", "m/a=2", "z=2"), sorted(watcher.await(3)));
    List<WatchSignal.Initial> parts =
        watcher.signals.stream()
            .skip(1)
            .takeWhile(WatchSignal.Initial.class::isInstance)
            .map(WatchSignal.Initial.class::cast)
            .toList();
    assertEquals(List.of(false, true), parts.stream().map(WatchSignal.Initial::last).toList());
    assertEquals(
        keys,
        parts.stream()
            .flatMap(part -> part.entries().stream())
            .map(entry -> entry.key().utf8())
            .sorted()
            .toList());
  }

  @Test
  void progressIsThatOfTheShardThatIsFurthestBack() throws Exception {
    long id = split();
    ShardWatcher watcher = new ShardWatcher(KeyRange.ALL).begin(remote);
    for (int i = 0; i < 5; i++) {
      write("a", "" + i);
    }
    assertEquals(5, watcher.await(5).size());
    assertEquals(state(id).view().revision(), watcher.revision);
  }

  @Test
  void goesOnWhenResponsesAreLostOrTheHostDies() throws Exception {
    long id = split();
    ShardWatcher watcher = new ShardWatcher(KeyRange.ALL).begin(remote);
    responsesToLose.set(3);
    write("m/a", "1");
    assertEquals(List.of("m/a=1"), watcher.await(1));
    assertEquals(0, responsesToLose.get());
    assertInstanceOf(
        Outcome.ShardCommandApplied.class,
        step(new ShardCommand.SetReplicas(id, Map.of("n1", "host:1", "n3", "host:3"))));
    deadAddress = "host:1";
    write("m/a", "2");
    assertEquals(List.of("m/a=1", "m/a=2"), watcher.await(2));
  }

  @Test
  void goesOnAtAReplicaThatIsBehindWhenItsOwnCloses() throws Exception {
    long id = split();
    List<ShardWatcher> watchers =
        List.of(
            new ShardWatcher(KeyRange.ALL).begin(groups),
            new ShardWatcher(KeyRange.ALL).begin(remote));
    int entries = groups.entries(id);
    write("m/a", "1");
    watchers.forEach(watcher -> assertEquals(1, watcher.await(1).size()));
    Objects.requireNonNull(groups.of(id)).watches().stop();
    write("m/a", "2");
    groups.restart(id, entries);
    watchers.forEach(watcher -> assertEquals(List.of("m/a=1", "m/a=2"), watcher.await(2)));
  }

  @Test
  void changesForASlowClientWaitInTheHistory() throws Exception {
    var _ = split();
    ShardWatcher slow = new ShardWatcher(KeyRange.ALL).begin(remote);
    ShardWatcher fast = new ShardWatcher(KeyRange.ALL).begin(groups);
    slow.setReady(false);
    for (int i = 0; i < 50; i++) {
      write("m/" + i, "x".repeat(100_000));
    }
    List<String> all = fast.await(50);
    assertTrue(fetchedBytes.get() < 1 << 20, fetchedBytes + " bytes were fetched");
    assertEquals(0, slow.changes.size());
    slow.setReady(true);
    assertEquals(all, slow.await(50));
  }

  @Test
  void slowClientsFetchNoLargeChanges() throws Exception {
    var _ = split();
    ShardedWatches shared = new ShardedWatches(remote, remote.watching(), 1);
    List<ShardWatcher> clients =
        Stream.generate(() -> new ShardWatcher(KeyRange.ALL)).limit(20).toList();
    for (ShardWatcher client : clients) {
      client.shared = shared;
      client.begin(remote).setReady(client.equals(clients.getFirst()));
    }
    write("m/1", "x".repeat(900_000));
    List<String> all = clients.getFirst().await(1);
    assertEquals(900_000, fetchedBytes.get());
    clients.forEach(client -> client.setReady(true));
    clients.forEach(client -> assertEquals(all, client.await(1)));
  }

  @Test
  void aBusyGroupDoesNotStarveTheLargeChangesOfAnother() throws Exception {
    var _ = split();
    ShardWatcher slow = new ShardWatcher(KeyRange.ALL).begin(remote);
    slow.takesOneChange = true;
    slow.setReady(false);
    List.of("a", "b", "c", "m/1").forEach(key -> write(key, "x".repeat(100_000)));
    for (int turn = 1; fetchedBytes.get() == 0; turn++) {
      assertTrue(turn < 200, "the large change is never fetched");
      int taken = turn;
      write("a", "1");
      slow.setReady(true);
      await("a change", () -> slow.changes.size() >= taken);
    }
  }

  @Test
  void rightsCountWhenAChangeIsPassedOn() throws Exception {
    var _ = split(range("m", "p"));
    AtomicReference<WatchPermit.Verdict> verdict =
        new AtomicReference<>(new WatchPermit.Verdict.Visible(List.of(KeyRange.ALL)));
    ShardWatcher watcher = new ShardWatcher(range("m", "p"));
    watcher.permit =
        new WatchPermit() {
          @Override
          public boolean isCurrent() {
            return false;
          }

          @Override
          public Verdict authorize(KeyRange asked) {
            return Objects.requireNonNull(verdict.get());
          }
        };
    assertEquals(List.of(), watcher.begin(remote).await(0));
    watcher.setReady(false);
    write("m", "secret");
    await("the change is fetched", () -> fetchedBytes.get() > 0);
    verdict.set(new WatchPermit.Verdict.Visible(List.of(range("n", "o"))));
    write("n", "1");
    watcher.setReady(true);
    assertEquals(List.of("n=1"), watcher.await(1));

    verdict.set(new WatchPermit.Verdict.Denied(Denial.NO_CREDENTIAL));
    await("the end", () -> watcher.ended != null);
    assertEquals(new WatchSignal.Denied(Denial.NO_CREDENTIAL), watcher.ended);
  }

  @Test
  void aChangeWaitsUntilTheNodeKnowsTheRightsThatItsShardKnew() throws Exception {
    long id = split();
    ShardWatcher watcher = new ShardWatcher(KeyRange.ALL).begin(remote);
    ShardCommand ahead = new ShardCommand.InstallAuthState(List.of(new AuthRevision(1)));
    var _ =
        Objects.requireNonNull(groups.of(id)).commit().submit(new Command.ShardOp(ahead)).join();
    var _ = watcher.await(0);
    write("m/a", "1");
    await("the change is fetched", () -> fetchedBytes.get() > 0);
    write("a", "1");
    await("a later change", () -> watcher.changes.contains("a=1"));
    assertEquals(List.of("a=1"), List.copyOf(watcher.changes));

    var _ = step(ahead);
    assertEquals(List.of("a=1", "m/a=1"), watcher.await(2));
  }

  @Test
  void aStoppedHubLeavesNoTaskThatKeepsItsGroupInMemory() {
    try (ScheduledThreadPoolExecutor thread = new ScheduledThreadPoolExecutor(1)) {
      thread.setRemoveOnCancelPolicy(true);
      WatchHub hub =
          new WatchHub(
              state(0),
              groups.first().readGate(),
              () -> true,
              thread,
              new WatchReads(thread),
              WatchObserver.NONE,
              System::nanoTime);
      hub.start();
      hub.stop();
      await("all tasks have ended", () -> thread.getTaskCount() == thread.getCompletedTaskCount());
      assertEquals(Refusal.SHUTTING_DOWN, hub.unavailableReason());
    }
  }

  @Test
  void aRemoteWatchEndsWithItsNode() throws Exception {
    var _ = split(range("m", "p"));
    ShardWatcher watcher = new ShardWatcher(range("m", "p")).begin(remote);
    remote.first().watches().stop();
    await("the end", () -> watcher.ended != null);
    assertEquals(new WatchSignal.Refused(Refusal.SHUTTING_DOWN), watcher.ended);
    assertTrue(requests.stream().anyMatch(FeedRequest.Unwatch.class::isInstance));
  }

  private void deleteManyKeys(Runnable before) {
    for (int i = 0; i < 3; i++) {
      List<Command.Change> puts = new ArrayList<>();
      for (int key = 1000 * i; key < 1000 * (i + 1); key++) {
        puts.add(
            new Command.Put(Key.of("m/%04d".formatted(key)), Value.of("v"), 0, Precondition.NONE));
      }
      var _ = store().batch(puts, null).join();
    }
    before.run();
    var _ =
        store().deleteRange(new RangeDeletion(List.of(range("m/0", "m/9")), 3_000, 0), null).join();
  }

  private static List<WatchSignal.Changed> parts(ShardWatcher watcher) {
    return watcher.signals.stream()
        .filter(WatchSignal.Changed.class::isInstance)
        .map(WatchSignal.Changed.class::cast)
        .toList();
  }

  @Test
  void aLargeRevisionKeepsItsPositions() throws Exception {
    var _ = split();
    ShardWatcher watcher = new ShardWatcher(range("m/1", "m/9"));
    deleteManyKeys(() -> watcher.begin(remote));
    assertEquals(2_000, watcher.await(2_000).size());
    assertEquals(2, parts(watcher).size());
    assertEquals(
        IntStream.range(1_000, 3_000).boxed().toList(),
        parts(watcher).stream().flatMap(part -> part.positions().stream()).toList());
  }

  @Test
  void otherShardsWaitForTheRestOfARevisionEvenIfItsReplicaCloses() throws Exception {
    long id = split();
    ShardWatcher watcher = new ShardWatcher(KeyRange.ALL);
    watcher.takesOneChange = true;
    deleteManyKeys(() -> watcher.begin(groups));
    await("the first part", () -> !parts(watcher).isEmpty());
    write("a", "1");
    Objects.requireNonNull(groups.of(id)).watches().stop();
    groups.restart(id, groups.entries(id));
    watcher.takesOneChange = false;
    watcher.setReady(true);
    List<String> all = watcher.await(3_001);
    assertEquals(3_001, Set.copyOf(all).size());
    assertEquals(3_000, all.indexOf("a=1"));
  }
}
