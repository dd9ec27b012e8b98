package io.raftkv.adapters.grpc.etcd.watch;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.raftkv.adapters.grpc.etcd.fixture.ServedEtcd;
import io.raftkv.application.port.log.ReadBarrier;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.Precondition;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.Value;
import io.raftkv.protocol.etcd.Event;
import io.raftkv.protocol.etcd.WatchCancelRequest;
import io.raftkv.protocol.etcd.WatchCreateRequest;
import io.raftkv.protocol.etcd.WatchProgressRequest;
import io.raftkv.protocol.etcd.WatchRequest;
import io.raftkv.protocol.etcd.WatchResponse;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The order of a stream's responses, and its cost, with clients that read slowly. */
final class EtcdWatchStreamTest {
  private static final long ALL = Long.MAX_VALUE;
  private static final List<String> KEYS = List.of("a", "b", "c");

  /** The revisions at which each key was written, as etcd counts them. */
  private final Map<String, NavigableSet<Long>> written = new HashMap<>();

  private final Map<Long, WatchCreateRequest> created = new HashMap<>();
  private long revision = 1;
  private ServedEtcd served;
  private ScriptedWatchClient client;

  @BeforeEach
  void start() throws IOException {
    served = new ServedEtcd();
    client = new ScriptedWatchClient(served);
  }

  @AfterEach
  void stop() {
    served.close();
  }

  private NavigableSet<Long> written(String key) {
    return written.computeIfAbsent(key, _ -> new TreeSet<>());
  }

  private void put(String key, int bytes) {
    Command put = new Command.Put(Key.of(key), Value.of("x".repeat(bytes)), 0, Precondition.NONE);
    var _ = served.live.groupCommit().submit(put).join();
    written(key).add(++revision);
  }

  private static WatchCreateRequest.Builder watch(long id, String key) {
    return WatchCreateRequest.newBuilder().setWatchId(id).setKey(ByteString.copyFromUtf8(key));
  }

  private void create(WatchCreateRequest.Builder request) {
    created.put(request.getWatchId(), request.build());
    client.send(WatchRequest.newBuilder().setCreateRequest(request));
  }

  private void cancel(long id) {
    client.send(
        WatchRequest.newBuilder().setCancelRequest(WatchCancelRequest.newBuilder().setWatchId(id)));
  }

  private void requestProgress() {
    client.send(
        WatchRequest.newBuilder().setProgressRequest(WatchProgressRequest.getDefaultInstance()));
  }

  private long count(Predicate<WatchResponse> kind) {
    return client.responses().stream().filter(kind).count();
  }

  private static boolean isProgress(WatchResponse response) {
    return !response.getCreated() && !response.getCanceled() && response.getEventsCount() == 0;
  }

  private List<String> kinds() {
    return client.responses().stream()
        .map(
            one ->
                one.getWatchId()
                    + (one.getCreated() ? " created" : "")
                    + (one.getCanceled() ? " canceled" : "")
                    + (one.getEventsCount() > 0 ? " events" : ""))
        .toList();
  }

  @ParameterizedTest(name = "seed {0}")
  @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12})
  void aClientCanResumeAtEveryProgress(long seed) {
    SplittableRandom random = new SplittableRandom(seed);
    create(watch(1, "a").setStartRevision(2));
    long lastId = 1;
    int requested = 0;
    for (int i = 0; i < 400; i++) {
      String key = KEYS.get(random.nextInt(KEYS.size()));
      switch (random.nextInt(12)) {
        case 0 ->
            create(
                watch(++lastId, key)
                    .setStartRevision(random.nextBoolean() ? 0 : random.nextLong(2, revision + 4))
                    .setFragment(random.nextBoolean()));
        case 1 -> cancel(random.nextLong(2, lastId + 3)); // the first watch stays
        case 2 -> {
          requested++;
          requestProgress();
        }
        case 3, 4 -> client.take(random.nextBoolean() ? random.nextInt(3) : 50);
        default -> put(key, random.nextInt(8) == 0 ? 40_000 : 1);
      }
    }
    for (int i = 0; i < 3; i++) {
      put("z", 1); // reaches the start of all watches
    }
    requestProgress();
    int all = requested + 1;
    client.await("all answers", ALL, () -> count(EtcdWatchStreamTest::isProgress) >= all);
    assertEquals(all, count(one -> one.getWatchId() == EtcdWatchStream.NO_WATCH));
    assertEquals(revision, client.responses().getLast().getHeader().getRevision());
    checkOrder();
  }

  /** Some clients resume after the header of a response with events. */
  @Test
  void theHeaderIsNotAheadOfEventsThatWereWrittenAfterTheCreation() {
    create(watch(1, "a"));
    client.await("the creation", 1, () -> count(WatchResponse::getCreated) == 1);
    put("a", 40_000);
    put("a", 40_000);
    put("z", 1);
    client.await("the events", ALL, () -> client.responses().size() == 3);
    assertEquals(
        List.of(1L, 2L, 3L),
        client.responses().stream().map(one -> one.getHeader().getRevision()).toList());
  }

  /** Follows the responses as a client does, which resumes each watch after one revision. */
  private void checkOrder() {
    Map<Long, Long> positions = new HashMap<>();
    long newest = 0;
    long header = 0;
    for (WatchResponse response : client.responses()) {
      long id = response.getWatchId();
      long at = response.getHeader().getRevision();
      if (isProgress(response)) {
        assertTrue(at >= header, "the header " + at + " follows " + header);
      }
      header = Math.max(header, at);
      if (response.getCreated()) {
        long start = Objects.requireNonNull(created.get(id)).getStartRevision();
        positions.put(id, start == 0 ? at : start - 1);
      } else if (response.getCanceled()) {
        assertTrue(positions.remove(id) != null, "cancelled before it was created");
      } else if (isProgress(response)) {
        assertTrue(at >= newest, "progress " + at + " is behind the event " + newest);
        positions.replaceAll(
            (watch, position) -> {
              assertTrue(at >= position, "progress " + at + " takes a watch back");
              assertTrue(next(watch, position) > at, "progress " + at + " skips an event");
              return at;
            });
      }
      for (Event event : response.getEventsList()) {
        long position = Objects.requireNonNull(positions.get(id), "the watch is not open");
        assertEquals(next(id, position), event.getKv().getModRevision());
        positions.put(id, event.getKv().getModRevision());
        newest = Math.max(newest, event.getKv().getModRevision());
      }
      if (response.getEventsCount() > 0 && !response.getFragment()) {
        assertEquals(positions.get(id), at, "the header is the position of the watch");
      }
    }
  }

  /** Returns the revision of the event that is due next. */
  private long next(long id, long position) {
    String key = Objects.requireNonNull(created.get(id)).getKey().toStringUtf8();
    return Objects.requireNonNullElse(written(key).higher(position), Long.MAX_VALUE);
  }

  @Test
  void progressIsAnsweredWhileWritesGoOn() {
    client.take(ALL);
    for (long id = 1; id <= 300; id++) {
      create(watch(id, id == 1 ? "a" : "idle"));
    }
    for (int i = 1; i <= 20; i++) {
      requestProgress();
      int requested = i;
      client.await(
          "an answer",
          ALL,
          () -> {
            put("a", 1);
            return count(EtcdWatchStreamTest::isProgress) >= requested;
          });
    }
    assertEquals(20, count(one -> one.getWatchId() == EtcdWatchStream.NO_WATCH));
    checkOrder();
  }

  @Test
  void aCancelBeforeTheAnswerOrOfAnUnknownIdHoldsUpNothing() {
    client.take(ALL);
    CompletableFuture<Void> leader = new CompletableFuture<>();
    served.barrier = () -> leader.thenCompose(_ -> ReadBarrier.ALONE.reach());
    create(watch(6, "b"));
    create(watch(7, "a"));
    cancel(7);
    cancel(99);
    create(watch(7, "a").setStartRevision(2));
    put("a", 1);
    assertEquals(List.of(), kinds());
    leader.complete(null);
    client.await("the event", ALL, () -> kinds().size() >= 5);
    assertEquals(List.of("6 created", "7 created", "7 canceled", "7 created", "7 events"), kinds());
  }

  @Test
  void aSlowClientIsAskedAboutOnceForEachWatch() {
    int watches = 1_000;
    client.take(ALL);
    for (long id = 1; id <= watches; id++) {
      create(watch(id, "a"));
    }
    client.await("all are created", ALL, () -> count(WatchResponse::getCreated) == watches);
    client.take(0);
    put("a", 1);
    client.await("all wait", 0, () -> client.refusals.get() >= watches);
    client.await("all events", 2, () -> client.responses().size() == 2 * watches);
    assertTrue(client.refusals.get() < 20L * watches, client.refusals + " times");
  }

  @Test
  void manyWatchesSendABoundedAmountAheadOfTheClient() {
    int watches = 300;
    client.take(ALL);
    for (long id = 1; id <= watches; id++) {
      create(watch(id, "a"));
    }
    client.await("all are created", ALL, () -> count(WatchResponse::getCreated) == watches);
    client.take(1);
    putAndAwaitDelivery(10_000);
    long ahead = count(one -> one.getEventsCount() > 0);
    assertTrue(ahead > 50 && ahead < 110, ahead + " events");
    client.await("all events", ALL, () -> client.responses().size() == 2 * watches);
    checkOrder();
  }

  @Test
  void aWatchThatCatchesUpAlsoSendsAhead() {
    for (int i = 0; i < 900; i++) {
      put("a", 500);
    }
    client.take(2);
    create(watch(1, "a").setStartRevision(2));
    putAndAwaitDelivery(1);
    assertEquals(901, client.responses().stream().mapToInt(WatchResponse::getEventsCount).sum());
    checkOrder();
  }

  /** Progress notifications would otherwise pile up for ever behind a client that reads nothing. */
  @Test
  void responsesWithoutEventsAlsoUseUpWhatMayBeSentAhead() {
    client.take(ALL);
    for (long id = 1; id <= 50; id++) {
      create(watch(id, "a"));
    }
    client.await("all are created", ALL, () -> count(WatchResponse::getCreated) == 50);
    client.take(1);
    putAndAwaitDelivery(16_000); // nearly all that may be sent ahead
    for (int i = 0; i < 500; i++) {
      create(watch(99, "a").setStartRevision(-1));
    }
    putAndAwaitDelivery(1);
    assertEquals(50, count(one -> one.getEventsCount() > 0));
  }

  private void putAndAwaitDelivery(int bytes) {
    put("a", bytes);
    ScriptedWatchClient later = new ScriptedWatchClient(served);
    later.send(WatchRequest.newBuilder().setCreateRequest(watch(1, "b")));
    later.await("a new watch, which follows the delivery", ALL, () -> !later.responses().isEmpty());
  }

  @Test
  void watchesThatKnowPartsDoNotOverrunASlowClient() {
    client.take(ALL);
    for (long id = 1; id <= 100; id++) {
      create(watch(id, "a").setFragment(true));
    }
    client.await("all are created", ALL, () -> count(WatchResponse::getCreated) == 100);
    client.take(1);
    put("a", 1 << 20);
    requestProgress();
    while (client.refusals.get() < 90 && client.responses().size() < 200) {
      Thread.onSpinWait();
    }
    assertTrue(client.responses().size() < 110, client.responses().size() + " responses");
  }

  @Test
  void requestsWaitWhileTheirAnswersAreNotRead() {
    for (int i = 0; i < 3_000; i++) {
      create(watch(1, "a").setStartRevision(-1));
    }
    assertTrue(client.unreadRequests() >= 1_000, "the server has read too many");
    client.await("all answers", ALL, () -> client.responses().size() == 3_000);
  }

  @Test
  void nothingComesBetweenTheFragmentsOfALargeRevision() throws IOException {
    served.live.writeLargeDeletion();
    for (long id = 1; id <= 4; id++) {
      create(
          watch(id, "k")
              .setRangeEnd(ByteString.copyFromUtf8("l"))
              .setStartRevision(5)
              .setFragment(id > 1));
    }
    client.await(
        "all events", 1, () -> count(one -> one.getEventsCount() > 0 && !one.getFragment()) == 4);
    WatchResponse last = WatchResponse.getDefaultInstance();
    int events = 0;
    for (WatchResponse sent : client.responses()) {
      assertTrue(!last.getFragment() || last.getWatchId() == sent.getWatchId());
      last = WatchResponse.parseFrom(sent.toByteString());
      for (Event event : last.getEventsList()) {
        assertEquals("k%04d".formatted(events++ % 3_000), event.getKv().getKey().toStringUtf8());
      }
      assertEquals(events % 3_000 > 0, last.getFragment());
    }
    assertEquals(12_000, events);
    assertEquals(6, count(WatchResponse::getFragment));
  }

  /** The store's own checks would take minutes for so many. */
  @Test
  void notificationsComeAsOftenAsTheSettingSays() {
    client = new ScriptedWatchClient(served, Duration.ofMillis(1));
    create(watch(1, "a").setProgressNotify(true));
    create(watch(2, "b"));
    client.await("notifications", 1_000, () -> count(EtcdWatchStreamTest::isProgress) >= 250);
    assertEquals(1, count(response -> response.getWatchId() == 2));
  }
}
