package io.raftkv.testkit.shard;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.raftkv.application.api.Refusal;
import io.raftkv.application.api.WriteReply;
import io.raftkv.application.api.kv.KeyValueStore;
import io.raftkv.application.api.kv.PageQuery;
import io.raftkv.application.api.kv.PageReply;
import io.raftkv.application.api.kv.RangeDeletion;
import io.raftkv.application.api.kv.RangeDeletionReply;
import io.raftkv.application.api.kv.ReadConsistency;
import io.raftkv.application.shard.ShardedStores;
import io.raftkv.application.shard.rpc.ShardRequest;
import io.raftkv.application.shard.rpc.ShardResponse;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.Outcome;
import io.raftkv.domain.command.Precondition;
import io.raftkv.domain.command.RequestId;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.key.Value;
import java.util.List;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Writes with an id that are repeated after their keys have moved. */
final class ShardRetriesTest extends ShardsTestCase {
  private static final RequestId ID = new RequestId("c", 1);
  private static final RangeDeletion EVERYTHING = new RangeDeletion(List.of(KeyRange.ALL), 0, 0);

  private static Command.Put set(String key) {
    return new Command.Put(Key.of(key), Value.of("1"), 0, Precondition.NONE);
  }

  private void putAll(String... keys) {
    List.of(keys).forEach(key -> put(store(), key, "1"));
  }

  private List<String> keys() {
    PageQuery all = new PageQuery(KeyRange.ALL, false, 99, 1 << 20, ReadConsistency.LINEARIZABLE);
    return assertInstanceOf(PageReply.Page.class, store().scan(all).join()).entries().stream()
        .map(entry -> entry.key().utf8())
        .toList();
  }

  /**
   * Makes a request at a node that has applied only some entries of the first group. The node
   * catches up once another node has answered it, and so after it has chosen a route.
   */
  private <T> T behind(int entries, Function<KeyValueStore, CompletableFuture<T>> request) {
    AtomicReference<Runnable> catchUp = new AtomicReference<>(() -> {});
    try (InMemoryGroups node =
        new InMemoryGroups(
            groups,
            network ->
                (address, shardRequest, deadline) ->
                    network
                        .send(address, shardRequest, deadline)
                        .whenComplete((_, _) -> catchUp.get().run()),
            entries)) {
      catchUp.set(() -> node.first().readGate().whenReadable(ReadConsistency.LINEARIZABLE).join());
      return request.apply(new ShardedStores(node).forCaller(ANYBODY)).join();
    }
  }

  /** Repeats a request at nodes that have stopped at each entry of the first group. */
  private <T> void assertRemembered(
      T reply, Function<KeyValueStore, CompletableFuture<T>> request) {
    for (int entries = groups.entries(0); entries >= 0; entries--) {
      assertEquals(reply, behind(entries, request), "after " + entries + " entries");
    }
  }

  @ParameterizedTest(name = "back into a shard: {0}")
  @ValueSource(booleans = {false, true})
  void aNodeThatHasMissedSplitsAndMergesAppliesNoRetry(boolean intoShard)
      throws InterruptedException {
    long host = intoShard ? split(range("k", "n")) : 0;
    long shard = split(range("m", "n"));
    WriteReply written = store().put(set("m1"), ID).join();
    merge(shard, host);
    merge(split(range("m", "n")), host);
    assertRemembered(written, store -> store.put(set("m1"), ID));
  }

  @Test
  void aRejectedSecondAttemptLeavesTheOutcomeOfTheFirstUnknown() throws InterruptedException {
    split(range("m", "n"));
    for (Outcome rejection : List.of(new Outcome.TooManyClients(), new Outcome.LeaseNotFound())) {
      Queue<ShardResponse> responses =
          new ConcurrentLinkedQueue<>(
              List.of(
                  new ShardResponse.NoResponse(true, "lost"),
                  new ShardResponse.Written(new WriteReply.Applied(rejection))));
      try (InMemoryGroups node =
          new InMemoryGroups(
              groups,
              network ->
                  (address, request, deadline) ->
                      request.body() instanceof ShardRequest.Execute
                          ? CompletableFuture.completedFuture(responses.remove())
                          : network.send(address, request, deadline))) {
        WriteReply reply = new ShardedStores(node).forCaller(ANYBODY).put(set("m1"), ID).join();

        assertEquals(new WriteReply.Unknown("lost"), reply);
        assertEquals(0, responses.size());
      }
    }
  }

  @Test
  void aNodeThatHasMissedThePrimaryOfATransactionAppliesNoRetry() throws InterruptedException {
    split(range("x", "y"));
    long primary = split(range("m", "n"));
    List<Command.Change> changes = List.of(set("m1"), set("x1"));
    WriteReply written = store().batch(changes, ID).join();
    merge(primary);
    assertRemembered(written, store -> store.batch(changes, ID));
  }

  @Test
  void aCompleteDeletionDoesNotRunAgainHoweverItsKeysAreRegrouped() throws InterruptedException {
    putAll("a", "m1", "x1");
    RangeDeletionReply whole = store().deleteRange(EVERYTHING, ID).join();
    putAll("a", "m1", "x1");
    long one = split(range("m", "n"));
    long other = split(range("x", "y"));
    assertEquals(whole, store().deleteRange(EVERYTHING, ID).join());

    RequestId next = new RequestId("c", 2);
    RangeDeletionReply parted = store().deleteRange(EVERYTHING, next).join();
    assertEquals(3, assertInstanceOf(RangeDeletionReply.Done.class, parted).keys());
    putAll("a", "m1", "x1");
    assertEquals(parted, store().deleteRange(EVERYTHING, next).join());
    merge(other);
    assertEquals(parted, store().deleteRange(EVERYTHING, next).join());
    merge(one);
    assertRemembered(parted, store -> store.deleteRange(EVERYTHING, next));
    assertEquals(List.of("a", "m1", "x1"), keys());
  }

  @ParameterizedTest(name = "merged meanwhile: {0}")
  @ValueSource(booleans = {false, true})
  void aRetryCompletesAnUnfinishedDeletion(boolean merges) throws InterruptedException {
    putAll("a", "m1", "x1");
    split(range("m", "n"));
    long last = split(range("x", "y"));
    try (InMemoryGroups node =
        new InMemoryGroups(
            groups,
            network ->
                (address, request, deadline) ->
                    request.shard() == last && request.body() instanceof ShardRequest.Execute
                        ? CompletableFuture.<ShardResponse>completedFuture(
                            new ShardResponse.RangeDeleted(
                                new RangeDeletionReply.Stopped(
                                    0, new WriteReply.Refused(Refusal.OVERLOADED))))
                        : network.send(address, request, deadline))) {
      assertEquals(
          new RangeDeletionReply.Stopped(2, new WriteReply.Refused(Refusal.OVERLOADED)),
          new ShardedStores(node).forCaller(ANYBODY).deleteRange(EVERYTHING, ID).join());
    }
    if (merges) {
      merge(last); // the first group has done its part, and now has more keys
    } else {
      putAll("m2");
    }
    assertInstanceOf(RangeDeletionReply.Done.class, store().deleteRange(EVERYTHING, ID).join());
    assertEquals(merges ? List.of() : List.of("m2"), keys());
  }

  private static RequestId id(boolean isUuid, long fingerprint) {
    return (isUuid ? RequestId.of(new UUID(1, 2)) : ID).withFingerprint(fingerprint);
  }

  @ParameterizedTest(name = "a UUID: {0}")
  @ValueSource(booleans = {false, true})
  void aReusedIdIsAppliedOrRefusedAndEachRetryGetsItsOwnOutcome(boolean isUuid)
      throws InterruptedException {
    WriteReply reused = new WriteReply.Applied(new Outcome.RequestIdReused());
    long shard = split(range("m", "n"));
    split(range("x", "y"));
    WriteReply first = store().put(set("m1"), id(isUuid, 1)).join();
    WriteReply second = store().put(set("a"), id(isUuid, 2)).join();
    assertEquals(reused, store().put(set("m2"), id(isUuid, 3)).join());
    assertEquals(reused, store().batch(List.of(set("m2"), set("x1")), id(isUuid, 4)).join());
    assertEquals(
        new RangeDeletionReply.Stopped(0, reused),
        store().deleteRange(EVERYTHING, id(isUuid, 5)).join());

    merge(shard);
    assertEquals(first, store().put(set("m1"), id(isUuid, 1)).join());
    assertEquals(second, store().put(set("a"), id(isUuid, 2)).join());
    assertEquals(reused, store().put(set("m2"), id(isUuid, 3)).join());
    assertEquals(List.of("a", "m1"), keys());
  }

  @ParameterizedTest(name = "a UUID: {0}")
  @ValueSource(booleans = {false, true})
  void aTransactionOverShardsHasItsFingerprint(boolean isUuid) throws InterruptedException {
    split(range("m", "n"));
    List<Command.Change> changes = List.of(set("a"), set("m1"));
    WriteReply first = store().batch(changes, id(isUuid, 1)).join();

    assertEquals(first, store().batch(changes, id(isUuid, 1)).join());
    assertEquals(
        new WriteReply.Applied(new Outcome.RequestIdReused()),
        store().batch(List.of(set("b"), set("m2")), id(isUuid, 2)).join());
  }

  @Test
  void aDeletionWithAUuidTakesThePlaceOfNoClient() throws InterruptedException {
    putAll("a", "m1");
    split(range("m", "n"));
    RangeDeletionReply first = store().deleteRange(EVERYTHING, id(true, 1)).join();
    putAll("a", "m1");

    assertEquals(first, store().deleteRange(EVERYTHING, id(true, 1)).join());
    assertEquals(
        new RangeDeletionReply.Stopped(0, new WriteReply.Applied(new Outcome.RequestIdReused())),
        store().deleteRange(new RangeDeletion(List.of(range("a", "b")), 0, 0), id(true, 2)).join());
    assertEquals(List.of("a", "m1"), keys());
    assertEquals(
        groups.first().stateMachine().uuidBytes(), groups.first().stateMachine().requestBytes());
  }
}
