package io.raftkv.adapters.grpc.v1;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.grpc.Context;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCallStreamObserver;
import io.grpc.stub.ClientResponseObserver;
import io.raftkv.adapters.grpc.fixture.ServedCalls;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.Precondition;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.Value;
import io.raftkv.protocol.v1.EventType;
import io.raftkv.protocol.v1.KVGrpc;
import io.raftkv.protocol.v1.KeyRange;
import io.raftkv.protocol.v1.WatchRequest;
import io.raftkv.protocol.v1.WatchResponse;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class WatchTest {
  private ServedCalls served;
  private KVGrpc.KVBlockingStub client;

  @BeforeEach
  void start() throws IOException {
    served = new ServedCalls();
    client = KVGrpc.newBlockingStub(served.channel).withDeadlineAfter(30, TimeUnit.SECONDS);
  }

  @AfterEach
  void stop() {
    served.close();
  }

  private void put(String key, String value) {
    served.live.store().put(Key.of(key), Value.of(value), null, Precondition.NONE, null).join();
  }

  private void delete(String key) {
    served.live.store().delete(Key.of(key), Precondition.NONE, null).join();
  }

  private static void await(BooleanSupplier condition) {
    long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(20);
    while (!condition.getAsBoolean()) {
      assertTrue(System.nanoTime() < deadline, "it did not happen in time");
      Thread.onSpinWait();
    }
  }

  private static WatchRequest.Builder prefix(String prefix) {
    return WatchRequest.newBuilder()
        .setRange(KeyRange.newBuilder().setPrefix(ByteString.copyFromUtf8(prefix)));
  }

  private Iterator<WatchResponse> watch(WatchRequest.Builder request) {
    Iterator<WatchResponse> responses = client.watch(request.build());
    assertTrue(responses.next().hasOpened());
    return responses;
  }

  private static String text(WatchResponse response) {
    List<String> events = new ArrayList<>();
    for (WatchResponse.Event event : response.getChanges().getEventsList()) {
      events.add(
          event.getType().name().replace("EVENT_TYPE_", "")
              + " "
              + event.getKv().getKey().toStringUtf8()
              + "="
              + event.getKv().getValue().toStringUtf8());
    }
    return response.getChanges().getRevision() + " " + events;
  }

  @Test
  void sendsWholeRevisionsInOrder() {
    put("a/0", "before");
    Iterator<WatchResponse> responses = watch(prefix("a/"));
    put("a/1", "1");
    put("b/1", "1");
    served
        .live
        .store()
        .batch(
            List.of(
                new Command.Put(Key.of("a/2"), Value.of("2"), 0, Precondition.NONE),
                new Command.Put(Key.of("b/2"), Value.of("2"), 0, Precondition.NONE),
                new Command.Delete(Key.of("a/1"), Precondition.NONE)),
            null)
        .join();
    served.live.store().setTimeToLive(Key.of("a/2"), Duration.ofSeconds(1), null).join();
    WatchResponse one = responses.next();
    assertEquals("2 [PUT a/1=1]", text(one));
    assertEquals(2, one.getChanges().getIndex());
    assertEquals(1_700_000_000_000L, one.getChanges().getTimestampMillis());
    assertEquals("4 [PUT a/2=2, DELETE a/1=]", text(responses.next()));
    assertEquals("5 [TTL a/2=2]", text(responses.next()));
  }

  @Test
  void startsAtARevisionOrNamesTheOldestOne() {
    for (int i = 1; i <= 60; i++) {
      put("k" + i, "v");
    }
    Iterator<WatchResponse> kept = watch(prefix("").setStartRevision(11));
    for (int i = 11; i <= 60; i++) {
      assertEquals(i + " [PUT k" + i + "=v]", text(kept.next()));
    }
    Iterator<WatchResponse> gone = client.watch(prefix("").setStartRevision(10).build());
    StatusRuntimeException error = assertThrows(StatusRuntimeException.class, gone::next);
    assertEquals("OUT_OF_RANGE compacted", ServedCalls.codes(error));
    assertEquals("10", ServedCalls.info(error).getMetadataOrThrow("resume_revision"));
    assertEquals("11", ServedCalls.info(error).getMetadataOrThrow("oldest_revision"));
  }

  @Test
  void initialValuesAreSentOnRequest() {
    put("a", "1");
    put("b", "2");
    Iterator<WatchResponse> responses = watch(prefix("").setInitial(true));
    WatchResponse.Initial initial = responses.next().getInitial();
    assertEquals(2, initial.getKvsCount());
    assertEquals(2, initial.getRevision());
    assertTrue(initial.getLast());
    put("c", "3");
    assertEquals("3 [PUT c=3]", text(responses.next()));
  }

  @Test
  void sendsOnlyRequestedTypesAndProgress() {
    Iterator<WatchResponse> responses =
        watch(prefix("").addTypes(EventType.EVENT_TYPE_DELETE).setProgressIntervalMillis(500));
    put("a", "1");
    WatchResponse progress = responses.next();
    assertTrue(progress.hasProgress());
    assertEquals(1, progress.getProgress().getRevision());
    delete("a");
    assertEquals("2 [DELETE a=]", text(responses.next()));
  }

  @Test
  void theKeysBeforeTheChangesAreSentOnRequest() {
    put("a", "1");
    Iterator<WatchResponse> responses = watch(prefix("").setPrevious(true));
    put("a", "2");
    put("b", "1");
    delete("a");
    assertEquals(
        "1", responses.next().getChanges().getEvents(0).getPrevious().getValue().toStringUtf8());
    assertFalse(responses.next().getChanges().getEvents(0).hasPrevious());
    assertEquals(2, responses.next().getChanges().getEvents(0).getPrevious().getModRevision());
    for (int i = 0; i < 5; i++) {
      put("c/" + i, "v".repeat(1_000_000));
      assertTrue(responses.next().hasChanges());
    }
    var _ =
        client.deleteRange(
            io.raftkv.protocol.v1.DeleteRangeRequest.newBuilder()
                .setRange(prefix("c/").getRange())
                .build());
    List<WatchResponse.Event> deleted = new ArrayList<>();
    while (deleted.size() < 5) {
      WatchResponse response = responses.next();
      assertTrue(response.getSerializedSize() < 4 << 20);
      deleted.addAll(response.getChanges().getEventsList());
    }
    assertTrue(deleted.stream().allMatch(WatchResponse.Event::hasPrevious));
    assertTrue(deleted.stream().anyMatch(WatchResponse.Event::getPreviousValueOmitted));
  }

  @Test
  void invalidRequestsAreRefused() {
    for (WatchRequest.Builder bad :
        List.of(
            WatchRequest.newBuilder(),
            prefix("").setInitial(true).setStartRevision(1),
            prefix("").addTypesValue(99))) {
      Iterator<WatchResponse> responses = client.watch(bad.build());
      assertEquals(
          "INVALID_ARGUMENT invalid_request",
          ServedCalls.codes(assertThrows(StatusRuntimeException.class, responses::next)));
    }
  }

  @Test
  void watchEndsWithItsCall() {
    Context.CancellableContext context = Context.current().withCancellation();
    context.run(
        () -> {
          Iterator<WatchResponse> responses = client.watch(prefix("").build());
          assertTrue(responses.hasNext());
        });
    assertEquals(1, served.live.watches().watches());
    context.cancel(null);
    await(() -> served.live.watches().watches() == 0);
  }

  /** A client that reads only on request. */
  private static final class SlowReader
      implements ClientResponseObserver<WatchRequest, WatchResponse> {
    private final BlockingQueue<WatchResponse> read = new LinkedBlockingQueue<>();
    private final AtomicReference<@Nullable Throwable> ended = new AtomicReference<>();
    private @Nullable ClientCallStreamObserver<WatchRequest> call;

    @Override
    public void beforeStart(ClientCallStreamObserver<WatchRequest> stream) {
      call = stream;
      stream.disableAutoRequestWithInitial(1);
    }

    private void request(int messages) {
      assertNotNull(call);
      call.request(messages);
    }

    @Override
    public void onNext(WatchResponse response) {
      read.add(response);
    }

    @Override
    public void onError(Throwable error) {
      ended.set(error);
    }

    @Override
    public void onCompleted() {}
  }

  @Test
  void tooSlowClientGetsTheRevisionToResumeFromAndOthersAreNotDelayed() throws Exception {
    SlowReader slow = new SlowReader();
    KVGrpc.newStub(served.channel).watch(prefix("").build(), slow);
    assertNotNull(slow.read.poll(20, TimeUnit.SECONDS));
    Iterator<WatchResponse> fast = watch(prefix(""));
    String value = "v".repeat(100_000);
    long last = 0;
    for (int i = 1; i <= 120; i++) {
      put("k", value);
      last = fast.next().getChanges().getRevision();
    }
    assertEquals(120, last);
    await(() -> served.live.watches().watches() == 1);
    slow.request(1_000);
    await(() -> slow.ended.get() != null);
    StatusRuntimeException error = (StatusRuntimeException) slow.ended.get();
    assertNotNull(error);
    assertEquals("OUT_OF_RANGE compacted", ServedCalls.codes(error));
    long resume = Long.parseLong(ServedCalls.info(error).getMetadataOrThrow("resume_revision"));
    List<Long> revisions = new ArrayList<>();
    slow.read.forEach(response -> revisions.add(response.getChanges().getRevision()));
    for (int i = 0; i < revisions.size(); i++) {
      assertEquals(i + 1, revisions.get(i), "an event is missing");
    }
    assertEquals(revisions.size() + 1, resume, "the client must resume after its last event");
    assertTrue(revisions.size() < 70, "the slow client got every event");
  }

  @Test
  void stopEndsWatchesWithUnavailable() {
    Iterator<WatchResponse> responses = watch(prefix(""));
    served.live.watches().stop();
    assertEquals(
        "UNAVAILABLE shutting_down",
        ServedCalls.codes(assertThrows(StatusRuntimeException.class, responses::next)));
    assertFalse(served.live.watches().watches() > 0);
  }

  @Test
  void aLargeRevisionComesWholeUnlessTheClientTakesFragments() {
    served.live.writeLargeDeletion();
    WatchResponse.Changes whole = watch(prefix("").setStartRevision(4)).next().getChanges();
    assertEquals(3_000, whole.getEventsCount());
    Iterator<WatchResponse> parts = watch(prefix("").setStartRevision(4).setFragment(true));
    List<WatchResponse.Event> events = new ArrayList<>();
    while (events.size() < 3_000) {
      WatchResponse.Changes part = parts.next().getChanges();
      events.addAll(part.getEventsList());
      assertTrue(part.getEventsCount() < 2_000);
      assertEquals(events.size() < 3_000, part.getFragment());
    }
    assertEquals(whole.getEventsList(), events);
  }
}
