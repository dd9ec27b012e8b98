package io.raftkv.adapters.grpc.etcd.watch;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.grpc.StatusException;
import io.grpc.stub.StreamObserver;
import io.raftkv.adapters.grpc.etcd.call.EtcdErrors;
import io.raftkv.adapters.grpc.etcd.fixture.ServedEtcd;
import io.raftkv.application.api.Refusal;
import io.raftkv.protocol.etcd.CompactionRequest;
import io.raftkv.protocol.etcd.DeleteRangeRequest;
import io.raftkv.protocol.etcd.KVGrpc;
import io.raftkv.protocol.etcd.PutRequest;
import io.raftkv.protocol.etcd.WatchCreateRequest;
import io.raftkv.protocol.etcd.WatchGrpc;
import io.raftkv.protocol.etcd.WatchProgressRequest;
import io.raftkv.protocol.etcd.WatchRequest;
import io.raftkv.protocol.etcd.WatchResponse;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Watches of one stream, as clients of etcd rely on them. */
final class WatchTest {
  private final BlockingQueue<WatchResponse> responses = new LinkedBlockingQueue<>();
  private ServedEtcd served;
  private KVGrpc.KVBlockingStub kv;
  private StreamObserver<WatchRequest> stream;

  @BeforeEach
  void start() throws IOException {
    served = new ServedEtcd();
    kv = KVGrpc.newBlockingStub(served.channel);
    stream =
        WatchGrpc.newStub(served.channel)
            .watch(
                new StreamObserver<>() {
                  @Override
                  public void onNext(WatchResponse response) {
                    responses.add(response);
                  }

                  @Override
                  public void onError(Throwable error) {}

                  @Override
                  public void onCompleted() {}
                });
  }

  @AfterEach
  void stop() {
    served.close();
  }

  private static ByteString bytes(String text) {
    return ByteString.copyFromUtf8(text);
  }

  private void put(String key) {
    var _ = kv.put(PutRequest.newBuilder().setKey(bytes(key)).build());
  }

  private void delete(String key) {
    var _ = kv.deleteRange(DeleteRangeRequest.newBuilder().setKey(bytes(key)).build());
  }

  private void create(WatchCreateRequest.Builder request) {
    stream.onNext(WatchRequest.newBuilder().setCreateRequest(request).build());
  }

  private WatchResponse next() throws InterruptedException {
    WatchResponse response = responses.poll(10, TimeUnit.SECONDS);
    assertNotNull(response, "nothing comes");
    return response;
  }

  private static String events(WatchResponse response) {
    return response.getEventsList().stream()
        .map(event -> event.getType() + " " + event.getKv().getKey().toStringUtf8())
        .collect(Collectors.joining(", "));
  }

  @Test
  void aNodeThatHasNotCaughtUpRefusesAStreamSoThatClientsOpenItAgain() throws IOException {
    try (ServedEtcd started = new ServedEtcd()) {
      for (Refusal why : List.of(Refusal.NO_LEADER, Refusal.DISK_FULL)) {
        started.caughtUp = CompletableFuture.completedFuture(why);
        Status status = endOfStream(started);
        assertEquals(Status.Code.UNAVAILABLE, status.getCode());
        assertNotEquals(EtcdErrors.NO_LEADER.getDescription(), status.getDescription());
      }
    }
  }

  private static Status endOfStream(ServedEtcd node) {
    var call = WatchGrpc.newBlockingV2Stub(node.channel).watch();
    return assertThrows(StatusException.class, call::read).getStatus();
  }

  @Test
  void historyComesInOneResponseAndChangesFollow() throws InterruptedException {
    put("a");
    put("b");
    delete("a");
    create(
        WatchCreateRequest.newBuilder()
            .setKey(bytes("a"))
            .setRangeEnd(bytes("c"))
            .setStartRevision(2)
            .setPrevKv(true));
    assertTrue(next().getCreated());
    WatchResponse history = next();
    assertEquals("PUT a, PUT b, DELETE a", events(history));
    assertEquals(4, history.getHeader().getRevision());
    assertEquals(2, history.getEvents(2).getPrevKv().getModRevision());
    put("b");
    WatchResponse change = next();
    assertEquals("PUT b", events(change));
    assertEquals(3, change.getEvents(0).getPrevKv().getModRevision());
  }

  @Test
  void clientsThatKnowPartsGetALargeHistoryAsPartsOfOneResponse() throws InterruptedException {
    for (int i = 0; i < 10; i++) {
      ByteString value = ByteString.copyFrom(new byte[290 << 10]);
      var _ = kv.put(PutRequest.newBuilder().setKey(bytes("a")).setValue(value).build());
    }
    create(
        WatchCreateRequest.newBuilder().setKey(bytes("a")).setStartRevision(2).setFragment(true));
    assertTrue(next().getCreated());
    WatchResponse first = next();
    WatchResponse last = next();
    assertTrue(first.getFragment());
    assertFalse(last.getFragment());
    assertEquals(10, first.getEventsCount() + last.getEventsCount());
  }

  @Test
  void aLongHistoryComesInSeveralResponses() throws InterruptedException {
    for (String key : List.of("a", "b", "c", "d")) {
      var _ =
          kv.put(
              PutRequest.newBuilder()
                  .setKey(bytes(key))
                  .setValue(ByteString.copyFrom(new byte[20_000]))
                  .build());
    }
    create(
        WatchCreateRequest.newBuilder()
            .setKey(bytes("a"))
            .setRangeEnd(bytes("z"))
            .setStartRevision(2));
    assertTrue(next().getCreated());
    WatchResponse first = next();
    assertEquals("PUT a, PUT b", events(first));
    assertEquals(3, first.getHeader().getRevision(), "not ahead of the events that follow");
    WatchResponse last = next();
    assertEquals("PUT c, PUT d", events(last));
    assertEquals(5, last.getHeader().getRevision());
  }

  @Test
  void eachWatchGetsThePreviousVersionOnlyIfItAsked() throws InterruptedException {
    put("a");
    create(WatchCreateRequest.newBuilder().setKey(bytes("a")).setPrevKv(true));
    create(WatchCreateRequest.newBuilder().setKey(bytes("a")));
    assertEquals(0, next().getWatchId());
    assertEquals(1, next().getWatchId());
    for (int version = 2; version < 4; version++) {
      put("a");
      List<WatchResponse> both = List.of(next(), next());
      for (WatchResponse response : both) {
        assertEquals(version, response.getEvents(0).getKv().getVersion());
        assertEquals(response.getWatchId() == 0, response.getEvents(0).hasPrevKv());
      }
      assertEquals(1, both.get(0).getWatchId() + both.get(1).getWatchId());
    }
  }

  @Test
  void refusalsLeaveTheStreamOpen() throws InterruptedException {
    create(WatchCreateRequest.newBuilder().setKey(bytes("b")).setRangeEnd(bytes("a")));
    WatchResponse refused = next();
    assertEquals("mvcc: watcher range is empty", refused.getCancelReason());
    assertEquals(EtcdWatchStream.NO_WATCH, refused.getWatchId());
    create(WatchCreateRequest.newBuilder().setKey(bytes("a")));
    assertEquals(0, next().getWatchId());
  }

  @Test
  void aCompactedStartIsReported() throws InterruptedException {
    put("a");
    put("a");
    put("a");
    var _ = kv.compact(CompactionRequest.newBuilder().setRevision(4).build());
    create(WatchCreateRequest.newBuilder().setKey(bytes("a")).setStartRevision(2));
    assertTrue(next().getCreated());
    WatchResponse ended = next();
    assertTrue(ended.getCanceled());
    assertEquals(4, ended.getCompactRevision());
    assertEquals(0, ended.getHeader().getRevision());
  }

  /** Revision 1 is that of the empty store, so no change is missing after it. */
  @Test
  void theFirstRevisionIsCompactedToo() throws InterruptedException {
    put("a");
    var _ = kv.compact(CompactionRequest.newBuilder().setRevision(2).build());
    create(WatchCreateRequest.newBuilder().setKey(bytes("b")).setStartRevision(1));
    assertTrue(next().getCreated());
    assertEquals(2, next().getCompactRevision());
  }

  @Test
  void progressIsReportedOnceForAllWatches() throws InterruptedException {
    create(WatchCreateRequest.newBuilder().setKey(bytes("a")));
    create(WatchCreateRequest.newBuilder().setKey(bytes("b")));
    assertEquals(0, next().getWatchId());
    assertEquals(1, next().getWatchId());
    put("c");
    requestProgress();
    WatchResponse progress = next();
    assertEquals(EtcdWatchStream.NO_WATCH, progress.getWatchId());
    assertEquals(2, progress.getHeader().getRevision());
    put("a");
    assertEquals("PUT a", events(next()), "no second progress came");
  }

  private void requestProgress() {
    stream.onNext(
        WatchRequest.newBuilder()
            .setProgressRequest(WatchProgressRequest.getDefaultInstance())
            .build());
  }

  /**
   * A client resumes at a node that has just started and still reads its log. Kubernetes takes each
   * progress as the revision of its cache, even an earlier one.
   */
  @Test
  void progressIsNotReportedBeforeTheStart() throws InterruptedException {
    create(WatchCreateRequest.newBuilder().setKey(bytes("a")).setStartRevision(4));
    assertTrue(next().getCreated());
    requestProgress();
    create(WatchCreateRequest.newBuilder().setKey(bytes("b")));
    assertTrue(next().getCreated(), "the request before this one is read, and not answered");
    put("a");
    put("a");
    WatchResponse progress = next();
    assertEquals(EtcdWatchStream.NO_WATCH, progress.getWatchId());
    assertEquals(3, progress.getHeader().getRevision(), "the revision that the client knows");
    put("a");
    assertEquals("PUT a", events(next()));
  }

  @Test
  void aWatchBeginsWhileNoQuorumAnswers() throws InterruptedException {
    put("a");
    served.barrier = CompletableFuture::new;
    create(WatchCreateRequest.newBuilder().setKey(bytes("a")));
    assertEquals(2, next().getHeader().getRevision());
    delete("a");
    assertEquals("DELETE a", events(next()));
  }
}
