package io.raftkv.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.client.testing.FakeRaftKv;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class RecipesTest {
  private final FakeRaftKv store = FakeRaftKv.start();
  private final RaftKvClient client = store.client();
  private final BlockingQueue<String> events = new LinkedBlockingQueue<>();

  @AfterEach
  void close() {
    client.close();
    store.close();
  }

  private void expect(String... all) throws InterruptedException {
    for (String event : all) {
      assertEquals(event, events.poll(20, TimeUnit.SECONDS));
    }
  }

  private Candidate stand(RaftKvClient by, String name, Consumer<HeldLock> work) {
    return by.election("web")
        .stand(
            name,
            new LeaderListener() {
              @Override
              public void elected(HeldLock leadership) {
                events.add(name + " elected");
                work.accept(leadership);
              }

              @Override
              public void deposed() {
                events.add(name + " deposed");
              }
            });
  }

  @Test
  void aLeaderStandsAgainWithAHigherToken() throws InterruptedException {
    Candidate candidate = stand(client, "a", leadership -> {});
    expect("a elected");
    HeldLock first = candidate.leadership().orElseThrow();
    client.leases().revoke(first.lease().id());
    expect("a deposed", "a elected");
    assertTrue(candidate.leadership().orElseThrow().token() > first.token());
    candidate.resign();
    expect("a deposed", "a elected");
  }

  @Test
  void theNextLeaderBeginsAfterTheLastHasStopped() throws InterruptedException {
    Candidate first = stand(client, "a", leadership -> {});
    expect("a elected");
    try (RaftKvClient other = store.client()) {
      Candidate second = stand(other, "b", leadership -> {});
      Polling.await(() -> client.lock("web").contenders().size() == 2, "both stand");
      assertFalse(second.isLeader());
      first.close();
      assertFalse(first.isLeader());
      expect("a deposed", "b elected");
    }
    expect("b deposed");
    assertEquals(List.of(), client.lock("web").contenders());
  }

  @Test
  void aLeaderThatCannotStartResigns() throws InterruptedException {
    var _ =
        stand(
            client,
            "a",
            leadership -> {
              throw new IllegalStateException("of a test");
            });
    expect("a elected", "a deposed");
    Polling.await(() -> client.lock("web").contenders().isEmpty(), "it has resigned");
    expect("a elected");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aLeaderThatResignsKeepsItsLockUntilItsWorkHasStopped(boolean closes)
      throws InterruptedException {
    CompletableFuture<Boolean> stopped = new CompletableFuture<>();
    Candidate first =
        client
            .election("web")
            .stand(
                "a",
                new LeaderListener() {
                  @Override
                  public void elected(HeldLock leadership) {
                    events.add("a elected");
                  }

                  @Override
                  public void deposed() {
                    events.add("a stops");
                    var _ = stopped.join();
                    events.add("a deposed");
                  }
                });
    expect("a elected");
    var _ = stand(client, "b", leadership -> {});
    Polling.await(() -> client.lock("web").contenders().size() == 2, "both stand");

    first.resign();
    expect("a stops");
    Thread closing = Thread.ofPlatform().start(closes ? first::close : () -> {});
    assertNull(events.poll(300, TimeUnit.MILLISECONDS));
    assertEquals(closes, closing.isAlive());
    stopped.complete(true);
    expect("a deposed", "b elected");
    closing.join();
  }

  @Test
  void aCopyThatFallsBehindIsNotUpToDate() {
    LocalCopy<String> copy =
        client.copyOf(
            "n/",
            value -> {
              long began = System.nanoTime();
              Polling.await(() -> System.nanoTime() - began > 100_000_000, "the decoder is slow");
              return value.utf8();
            });
    copy.ready().join();
    assertTrue(copy.isUpToDate());
    for (int i = 1; i <= 45; i++) {
      client.put("n/a", Integer.toString(i));
    }
    Polling.await(() -> !copy.isUpToDate(), "the copy knows that it is behind");
    Polling.await(copy::isUpToDate, "the copy has caught up");
    assertEquals(Optional.of("45"), copy.get("a"));
  }

  @Test
  void anErrorOfTheDecoderIsOneOfItsKey() {
    client.put("n/a", "1");
    LocalCopy<String> copy =
        client.copyOf(
            "n/",
            value -> {
              throw new StackOverflowError();
            });
    copy.ready().join();
    assertEquals(Set.of("a"), copy.errors().keySet());
  }

  @Test
  void aRefusedCopySaysWhy() {
    LocalCopy<String> copy = client.copyOf("n".repeat(100_000), ByteSequence::utf8);
    assertInstanceOf(
        RaftKvException.class,
        assertThrows(ExecutionException.class, () -> copy.ready().get(20, TimeUnit.SECONDS))
            .getCause());
  }

  private LocalCopy<Integer> numbers() {
    return client.copyOf("n/", value -> Integer.parseInt(value.utf8()));
  }

  @Test
  void aBadValueAndAThrowingListenerEndNoCopy() throws InterruptedException {
    client.put("n/a", "1");
    LocalCopy<Integer> copy = numbers();
    copy.ready().join();
    copy.listen(
        (name, before, after) -> {
          events.add(name + " " + before.orElse(0) + " " + after.orElse(0));
          throw new IllegalStateException("of a test");
        });
    expect("a 0 1");
    client.put("n/a", "one");
    client.put("n/b", "2");
    expect("b 0 2");
    assertEquals(Map.of("a", 1, "b", 2), copy.all());
    assertEquals(Set.of("a"), copy.errors().keySet());
    client.delete("n/a");
    expect("a 1 0");
    assertEquals(Map.of(), copy.errors());
    assertTrue(copy.isUpToDate());
  }

  @Test
  void aCopySaysWhenItHearsNothing() {
    LocalCopy<Integer> copy = numbers();
    Polling.await(copy::isUpToDate, "the copy is whole");
    store.refuseWatches(true);
    store.cutWatches();
    client.put("n/a", "1");
    Polling.await(() -> !copy.isUpToDate(), "the copy knows that it is cut off");
    store.refuseWatches(false);
    Polling.await(() -> copy.isUpToDate() && copy.get("a").isPresent(), "the copy has caught up");
  }

  /** Each transaction writes one number to a and b, so no view may have two different ones. */
  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3})
  void aCopyAndItsListenerFollowAModelThroughCutsAndCompactions(long seed) {
    Random random = new Random(seed);
    Map<String, Integer> model = new HashMap<>();
    Map<String, Integer> heard = new ConcurrentHashMap<>();
    LocalCopy<Integer> copy = numbers();
    copy.listen(
        (name, before, after) -> {
          if (!before.equals(Optional.ofNullable(heard.get(name)))) {
            events.add("a gap at " + name);
          }
          after.ifPresentOrElse(value -> heard.put(name, value), () -> heard.remove(name));
        });
    for (int i = 0; i < 400; i++) {
      String name = "k" + random.nextInt(8);
      switch (random.nextInt(12)) {
        case 0 -> store.cutWatches();
        case 1 -> store.compact(store.revision());
        case 2 -> store.muteWatches(random.nextBoolean());
        case 3, 4 -> {
          client.delete("n/" + name);
          model.remove(name);
        }
        default -> {
          String value = Integer.toString(i);
          client.txn(
              Transaction.of(
                  Operation.put("n/a", value),
                  Operation.put("n/b", value),
                  Operation.put("n/" + name, value)));
          model.putAll(Map.of("a", i, "b", i, name, i));
        }
      }
      Map<String, Integer> view = copy.all();
      assertEquals(view.get("a"), view.get("b"));
    }
    store.muteWatches(false);
    Polling.await(
        () -> copy.all().equals(model) && heard.equals(model), "the copy equals the model");
    assertEquals(List.of(), List.copyOf(events));
  }

  private static void awaitInstances(Registration at, Map<String, String> expected) {
    Polling.await(
        () -> at.isRegistered() && at.instances().all().equals(expected),
        "the instances are " + expected);
  }

  private long leaseOf(String key) {
    return client.get(key).map(entry -> entry.lease().orElse(0)).orElse(0L);
  }

  @Test
  void aRegistrationComesBackAndGoesWithItsClient() {
    Registration a = client.register("w/", "a", "1");
    try (RaftKvClient other = store.client()) {
      var _ = other.register("w/", "b", "2");
      awaitInstances(a, Map.of("a", "1", "b", "2"));
    }
    a.update("3");
    awaitInstances(a, Map.of("a", "3"));
    client.delete("w/a");
    Polling.await(() -> leaseOf("w/a") != 0, "the key is back");
    long lease = leaseOf("w/a");
    client.leases().revoke(lease);
    Polling.await(() -> leaseOf("w/a") != 0 && leaseOf("w/a") != lease, "it has a new lease");
    a.close();
    assertEquals(Optional.empty(), client.get("w/a"));
  }

  @Test
  void ofTwoInstancesWithOneIdTheLaterHasTheKey() {
    Registration earlier = client.register("w/", "a", "1");
    awaitInstances(earlier, Map.of("a", "1"));
    try (Registration later = client.register("w/", "a", "2")) {
      awaitInstances(later, Map.of("a", "2"));
      Polling.await(() -> !earlier.isRegistered(), "the earlier one knows");
      earlier.update("3");
      assertEquals(2, client.get("w/a").orElseThrow().version());
    }
    awaitInstances(earlier, Map.of("a", "3"));
    assertThrows(RaftKvException.class, () -> earlier.update("x".repeat(20 << 20)));
    awaitInstances(earlier, Map.of("a", "3"));
  }

  @Test
  void aCounterContinuesFromANumberAndKeepsAnyOtherValue() {
    client.put("orders", "1000");
    assertEquals(1002, client.counter("orders").next());
    assertEquals(1003, client.counter("orders").next());
    assertEquals(1003, client.counter("orders").current());

    client.put("name", "text");
    assertThrows(IllegalStateException.class, client.counter("name")::next);
    assertEquals("text", client.get("name").orElseThrow().utf8());
  }

  @Test
  void aCounterGivesEachNumberOnceDespiteLostResponses() {
    Counter counter = client.counter("orders");
    assertEquals(0, counter.current());
    store.loseNextAnswers(5);
    List<Long> numbers =
        LongStream.range(0, 200).parallel().mapToObj(i -> counter.next()).sorted().toList();
    assertEquals(LongStream.rangeClosed(1, 200).boxed().toList(), numbers);
    assertEquals(200, counter.current());
  }
}
