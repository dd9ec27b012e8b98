package io.raftkv.adapters.grpc.etcd.kv;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.grpc.StatusRuntimeException;
import io.raftkv.adapters.grpc.etcd.call.EtcdErrors;
import io.raftkv.adapters.grpc.etcd.call.EtcdException;
import io.raftkv.adapters.grpc.etcd.call.EtcdMessages;
import io.raftkv.adapters.grpc.etcd.fixture.ServedEtcd;
import io.raftkv.application.api.Refusal;
import io.raftkv.application.api.kv.OrderedTransaction;
import io.raftkv.application.api.kv.OrderedTxnReply;
import io.raftkv.application.port.log.AppendReply;
import io.raftkv.application.port.log.ReadBarrier;
import io.raftkv.domain.command.Outcome;
import io.raftkv.protocol.etcd.ClusterGrpc;
import io.raftkv.protocol.etcd.CompactionRequest;
import io.raftkv.protocol.etcd.Compare;
import io.raftkv.protocol.etcd.Compare.CompareResult;
import io.raftkv.protocol.etcd.Compare.CompareTarget;
import io.raftkv.protocol.etcd.DeleteRangeRequest;
import io.raftkv.protocol.etcd.DeleteRangeResponse;
import io.raftkv.protocol.etcd.KVGrpc;
import io.raftkv.protocol.etcd.KeyValue;
import io.raftkv.protocol.etcd.LeaseGrantRequest;
import io.raftkv.protocol.etcd.LeaseGrantResponse;
import io.raftkv.protocol.etcd.LeaseGrpc;
import io.raftkv.protocol.etcd.MaintenanceGrpc;
import io.raftkv.protocol.etcd.MemberListRequest;
import io.raftkv.protocol.etcd.PutRequest;
import io.raftkv.protocol.etcd.RangeRequest;
import io.raftkv.protocol.etcd.RangeRequest.SortOrder;
import io.raftkv.protocol.etcd.RangeRequest.SortTarget;
import io.raftkv.protocol.etcd.RangeResponse;
import io.raftkv.protocol.etcd.RequestOp;
import io.raftkv.protocol.etcd.StatusRequest;
import io.raftkv.protocol.etcd.TxnRequest;
import io.raftkv.protocol.etcd.TxnResponse;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Keys, ranges, transactions and compaction, as clients of etcd rely on them. */
final class KvTest {
  private ServedEtcd served;
  private KVGrpc.KVBlockingStub kv;

  @BeforeEach
  void start() throws IOException {
    served = new ServedEtcd();
    kv = KVGrpc.newBlockingStub(served.channel);
  }

  @AfterEach
  void stop() {
    served.close();
  }

  private static ByteString bytes(String text) {
    return ByteString.copyFromUtf8(text);
  }

  private long put(String key, String value) {
    return kv.put(PutRequest.newBuilder().setKey(bytes(key)).setValue(bytes(value)).build())
        .getHeader()
        .getRevision();
  }

  private static String keys(RangeResponse range) {
    return range.getKvsList().stream()
        .map(found -> found.getKey().toStringUtf8())
        .collect(Collectors.joining(" "));
  }

  private static String error(org.junit.jupiter.api.function.Executable call) {
    StatusRuntimeException error = assertThrows(StatusRuntimeException.class, call);
    return error.getStatus().getCode() + " " + error.getStatus().getDescription();
  }

  @Test
  void revisionsBeginAsInEtcd() {
    RangeRequest missing = RangeRequest.newBuilder().setKey(bytes("k")).build();
    assertEquals(1, kv.range(missing).getHeader().getRevision());
    assertEquals(2, put("k", "one"));
    assertEquals(3, put("k", "two"));
    KeyValue found = kv.range(missing).getKvs(0);
    assertEquals(2, found.getCreateRevision());
    assertEquals(3, found.getModRevision());
    assertEquals(2, found.getVersion());
    RangeRequest.Builder past = missing.toBuilder();
    assertEquals("one", kv.range(past.setRevision(2).build()).getKvs(0).getValue().toStringUtf8());
    assertEquals(0, kv.range(past.setRevision(1).build()).getKvsCount());
    RangeRequest all = past.setKey(bytes("a")).setRangeEnd(bytes("z")).build();
    assertEquals(0, kv.range(all).getCount(), "the store was empty at revision 1");
  }

  @Test
  void rangesAreSortedFilteredAndCounted() {
    put("a/1", "z");
    put("a/2", "y");
    put("a/3", "x");
    put("b", "");
    RangeRequest range =
        RangeRequest.newBuilder().setKey(bytes("a/")).setRangeEnd(bytes("a0")).build();
    assertEquals("a/1 a/2 a/3", keys(kv.range(range)));
    RangeResponse first = kv.range(range.toBuilder().setLimit(1).build());
    assertEquals("a/1 3 true", keys(first) + " " + first.getCount() + " " + first.getMore());
    RangeResponse last =
        kv.range(range.toBuilder().setLimit(2).setSortOrder(SortOrder.DESCEND).build());
    assertEquals("a/3 a/2", keys(last));
    assertEquals(
        "a/3 a/2 a/1", keys(kv.range(range.toBuilder().setSortTarget(SortTarget.VALUE).build())));
    RangeResponse filtered =
        kv.range(
            range.toBuilder()
                .setMaxCreateRevision(3)
                .setSortTarget(SortTarget.CREATE)
                .setSortOrder(SortOrder.DESCEND)
                .setLimit(1)
                .build());
    assertEquals(
        "a/2 3 true", keys(filtered) + " " + filtered.getCount() + " " + filtered.getMore());
    RangeResponse count = kv.range(range.toBuilder().setCountOnly(true).build());
    assertEquals("0 3", count.getKvsCount() + " " + count.getCount());
    RangeRequest backwards = range.toBuilder().setRangeEnd(bytes("A")).build();
    assertEquals(0, kv.range(backwards).getCount());
  }

  /** Kubernetes lists in this way since 1.37, and takes the revision of the last part. */
  @Test
  void largeRangesAreSentInParts() {
    String large = "x".repeat(700_000);
    for (String key : List.of("a/1", "a/2", "a/3", "a/4")) {
      put(key, large);
    }
    put("b", "");
    RangeRequest range =
        RangeRequest.newBuilder().setKey(bytes("a/")).setRangeEnd(bytes("a0")).build();
    List<RangeResponse> parts = parts(range);
    assertEquals(List.of("a/1 a/2", "a/3 a/4"), parts.stream().map(KvTest::keys).toList());
    assertFalse(parts.getFirst().hasHeader());
    assertEquals("6 4 false", ending(parts));
    assertEquals(kv.range(range), merged(parts));
    RangeRequest limited = range.toBuilder().setLimit(3).setRevision(5).build();
    assertEquals(kv.range(limited), merged(parts(limited)));
    assertEquals("6 4 true", ending(parts(limited)));
    RangeRequest count = range.toBuilder().setCountOnly(true).build();
    assertEquals(kv.range(count), merged(parts(count)));
    RangeRequest sole = range.toBuilder().clearRangeEnd().setKey(bytes("b")).build();
    assertEquals(kv.range(sole), merged(parts(sole)));
    RangeRequest empty = range.toBuilder().setRevision(1).build();
    assertEquals(kv.range(empty), merged(parts(empty)));
    assertEquals(
        "OUT_OF_RANGE etcdserver: mvcc: required revision is a future revision",
        error(() -> parts(range.toBuilder().setRevision(9).build())));
    RangeRequest sorted = range.toBuilder().setSortTarget(SortTarget.MOD).build();
    assertEquals(kv.range(sorted), merged(parts(sorted)));
    String unsorted =
        error(() -> parts(sorted.toBuilder().setSortOrder(RangeRequest.SortOrder.ASCEND).build()));
    assertTrue(unsorted.startsWith("UNIMPLEMENTED"), unsorted);
  }

  private List<RangeResponse> parts(RangeRequest range) {
    List<RangeResponse> parts = new ArrayList<>();
    kv.rangeStream(range).forEachRemaining(part -> parts.add(part.getRangeResponse()));
    return parts;
  }

  private static RangeResponse merged(List<RangeResponse> parts) {
    RangeResponse.Builder whole = RangeResponse.newBuilder();
    parts.forEach(whole::mergeFrom);
    return whole.build();
  }

  private static String ending(List<RangeResponse> parts) {
    RangeResponse last = parts.getLast();
    return last.getHeader().getRevision() + " " + last.getCount() + " " + last.getMore();
  }

  private static RequestOp put(PutRequest.Builder put) {
    return RequestOp.newBuilder().setRequestPut(put).build();
  }

  @Test
  void transactionsReadWhatTheyWrote() {
    put("a", "old");
    RequestOp read =
        RequestOp.newBuilder()
            .setRequestRange(RangeRequest.newBuilder().setKey(bytes("a")))
            .build();
    RequestOp past =
        RequestOp.newBuilder()
            .setRequestRange(RangeRequest.newBuilder().setKey(bytes("a")).setRevision(2))
            .build();
    TxnResponse response =
        kv.txn(
            TxnRequest.newBuilder()
                .addSuccess(read)
                .addSuccess(
                    put(
                        PutRequest.newBuilder()
                            .setKey(bytes("a"))
                            .setValue(bytes("new"))
                            .setPrevKv(true)))
                .addSuccess(read)
                .addSuccess(past)
                .build());
    assertEquals("old", value(response, 0));
    assertEquals(
        "old", response.getResponses(1).getResponsePut().getPrevKv().getValue().toStringUtf8());
    assertEquals("new", value(response, 2));
    assertEquals("old", value(response, 3));
    assertEquals(3, response.getHeader().getRevision());
  }

  private static String value(TxnResponse response, int part) {
    return response.getResponses(part).getResponseRange().getKvs(0).getValue().toStringUtf8();
  }

  private boolean holds(String key, CompareResult result, long createRevision) {
    return kv.txn(
            TxnRequest.newBuilder()
                .addCompare(
                    Compare.newBuilder()
                        .setKey(bytes(key))
                        .setTarget(CompareTarget.CREATE)
                        .setResult(result)
                        .setCreateRevision(createRevision))
                .build())
        .getSucceeded();
  }

  @Test
  void serializableReadsSeeWhatTheSameNodeHasAnswered() {
    put("a", "old");
    answerBeforeApplying("a", "new");
    assertEquals("new", serializable("a"));
  }

  @Test
  void serializableReadsNeedNoLeader() {
    put("a", "old");
    answerBeforeApplying("a", "new");
    AtomicInteger questions = new AtomicInteger();
    served.barrier =
        () -> {
          questions.incrementAndGet();
          return CompletableFuture.completedFuture(new ReadBarrier.Reached(Refusal.NO_LEADER));
        };
    assertEquals("old", serializable("a"));
    assertEquals("old", serializable("a"));
    assertEquals(1, questions.get(), "reads waited in vain more than once");
  }

  @Test
  void revisionsInHeadersNeverGoBack() {
    put("a", "old");
    answerBeforeApplying("a", "new");
    served.barrier = ReadBarrier.ALONE; // the write stays unapplied
    LeaseGrantResponse lease =
        LeaseGrpc.newBlockingStub(served.channel)
            .leaseGrant(LeaseGrantRequest.newBuilder().setTTL(60).build());
    assertEquals(3, lease.getHeader().getRevision());
    assertEquals(3, statusRevision());
  }

  private long statusRevision() {
    return MaintenanceGrpc.newBlockingStub(served.channel)
        .status(StatusRequest.getDefaultInstance())
        .getHeader()
        .getRevision();
  }

  @Test
  void aNodeThatHasNotCaughtUpShowsNoRevision() {
    served.caughtUp = CompletableFuture.completedFuture(Refusal.NO_LEADER);
    StatusRuntimeException refused =
        assertThrows(StatusRuntimeException.class, this::statusRevision);
    assertEquals(EtcdErrors.NO_LEADER.getDescription(), refused.getStatus().getDescription());
    var _ =
        ClusterGrpc.newBlockingStub(served.channel)
            .memberList(MemberListRequest.getDefaultInstance());

    served.caughtUp = CompletableFuture.completedFuture(null);
    assertEquals(1, statusRevision());
  }

  /** Writes as a follower does, which responds before it has applied the write itself. */
  private void answerBeforeApplying(String key, String value) {
    long next = served.live.store().statistics().revision() + 1;
    PutRequest request = PutRequest.newBuilder().setKey(bytes(key)).setValue(bytes(value)).build();
    served.log.appendReply = new AppendReply.Applied(next, List.of(new Outcome.Written(next, 2)));
    assertEquals(next + 1, kv.put(request).getHeader().getRevision());
    served.log.appendReply = null;
    served.barrier =
        () ->
            served
                .live
                .store()
                .put(TxnRequests.command(EtcdMessages.key(request.getKey()), request), null)
                .thenApply(_ -> new ReadBarrier.Reached(null));
  }

  private String serializable(String key) {
    return kv.range(RangeRequest.newBuilder().setKey(bytes(key)).setSerializable(true).build())
        .getKvs(0)
        .getValue()
        .toStringUtf8();
  }

  @Test
  void comparisonsUseTheRevisionsOfEtcd() {
    put("first", ""); // at revision 2
    assertTrue(holds("first", CompareResult.EQUAL, 2));
    assertTrue(holds("first", CompareResult.GREATER, 1));
    assertTrue(holds("first", CompareResult.LESS, 3));
    assertTrue(holds("absent", CompareResult.EQUAL, 0));
    assertTrue(holds("absent", CompareResult.LESS, 1));
    assertTrue(holds("absent", CompareResult.NOT_EQUAL, 1));
    assertTrue(!holds("absent", CompareResult.EQUAL, 1));
    assertTrue(!holds("absent", CompareResult.GREATER, 1));
    assertTrue(!holds("first", CompareResult.LESS, 1));
  }

  @Test
  void deletionsReturnWhatTheyDeleted() {
    put("a", "1");
    put("b", "2");
    DeleteRangeResponse deleted =
        kv.deleteRange(
            DeleteRangeRequest.newBuilder()
                .setKey(bytes("a"))
                .setRangeEnd(bytes("z"))
                .setPrevKv(true)
                .build());
    assertEquals(2, deleted.getDeleted());
    assertEquals("2", deleted.getPrevKvs(1).getValue().toStringUtf8());
    assertEquals(4, deleted.getHeader().getRevision());
  }

  @Test
  void errorsHaveTheTextsThatClientsKnow() {
    put("a", "1");
    put("a", "2");
    var _ = kv.compact(CompactionRequest.newBuilder().setRevision(3).build());
    RangeRequest.Builder range = RangeRequest.newBuilder().setKey(bytes("a"));
    assertEquals(
        "OUT_OF_RANGE etcdserver: mvcc: required revision has been compacted",
        error(() -> kv.range(range.setRevision(2).build())));
    assertEquals(
        "OUT_OF_RANGE etcdserver: mvcc: required revision is a future revision",
        error(() -> kv.range(range.setRevision(9).build())));
    assertEquals(
        "INVALID_ARGUMENT etcdserver: key is not provided",
        error(() -> kv.put(PutRequest.getDefaultInstance())));
    assertEquals(
        "INVALID_ARGUMENT etcdserver: key not found",
        error(
            () -> kv.put(PutRequest.newBuilder().setKey(bytes("b")).setIgnoreValue(true).build())));
    assertEquals(
        "NOT_FOUND etcdserver: requested lease not found",
        error(() -> kv.put(PutRequest.newBuilder().setKey(bytes("b")).setLease(7).build())));
    assertEquals(
        "INVALID_ARGUMENT etcdserver: duplicate key given in txn request",
        error(
            () ->
                kv.txn(
                    TxnRequest.newBuilder()
                        .addSuccess(put(PutRequest.newBuilder().setKey(bytes("b"))))
                        .addSuccess(put(PutRequest.newBuilder().setKey(bytes("b"))))
                        .build())));
  }

  private static RequestOp readAt(long revision) {
    return RequestOp.newBuilder()
        .setRequestRange(
            RangeRequest.newBuilder()
                .setKey(bytes("a"))
                .setRevision(revision)
                .setSerializable(true))
        .build();
  }

  @Test
  void onlySerializableTransactionsNeedNoQuorum() {
    put("a", "");
    served.barrier =
        () -> CompletableFuture.completedFuture(new ReadBarrier.Reached(Refusal.NO_LEADER));
    TxnRequest.Builder txn = TxnRequest.newBuilder().addSuccess(readAt(-1));
    assertEquals("a", keys(kv.txn(txn.build()).getResponses(0).getResponseRange()));
    txn.addFailureBuilder().getRequestRangeBuilder().setKey(bytes("a"));
    assertEquals("UNAVAILABLE etcdserver: no leader", error(() -> kv.txn(txn.build())));
  }

  /**
   * Returns a transaction that creates the key a. If the key exists, it writes b and reads the
   * future.
   */
  private static TxnRequest createOrReadFuture() {
    return TxnRequest.newBuilder()
        .addCompare(Compare.newBuilder().setKey(bytes("a")))
        .addSuccess(put(PutRequest.newBuilder().setKey(bytes("a"))))
        .addFailure(put(PutRequest.newBuilder().setKey(bytes("b"))))
        .addFailure(readAt(99))
        .build();
  }

  @Test
  void aReadFailsATransactionOnlyIfItsBranchRuns() {
    assertTrue(kv.txn(createOrReadFuture()).getSucceeded());
    assertTrue(error(() -> kv.txn(createOrReadFuture())).endsWith("future revision"));
    assertEquals(3, put("c", ""));
  }

  private OrderedTxnReply.Chosen run(OrderedTransaction transaction) {
    return assertInstanceOf(
            OrderedTxnReply.Done.class, served.live.store().txn(transaction, null).join())
        .chosen();
  }

  @Test
  void aTransactionWritesNothingIfItsBranchChangesAfterTheProbe() {
    TxnRequest request = createOrReadFuture();
    OrderedTransaction transaction = TxnRequests.of(request, 128, false);
    BranchGuard guard =
        new BranchGuard(
            request,
            transaction,
            run(BranchGuard.probe(transaction)),
            Set.of(readAt(99).getRequestRange()));
    put("a", "");
    assertNull(guard.unwrap(run(guard.guarded())));
    assertEquals(3, put("c", ""));
  }

  @Test
  void aNestedReadHasTheRevisionBeforeLaterWrites() {
    TxnRequest.Builder txn = TxnRequest.newBuilder();
    txn.addSuccessBuilder().getRequestTxnBuilder().addSuccess(readAt(0));
    txn.addSuccess(put(PutRequest.newBuilder().setKey(bytes("a"))));
    TxnResponse nested = kv.txn(txn.build()).getResponses(0).getResponseTxn();
    assertEquals(1, nested.getResponses(0).getResponseRange().getHeader().getRevision());
  }

  @Test
  void theLimitOfOperationsCanBeRaised() {
    TxnRequest.Builder txn = TxnRequest.newBuilder();
    for (int i = 0; i < 2_000; i++) {
      txn.addSuccess(put(PutRequest.newBuilder().setKey(bytes("k" + i)).setPrevKv(true)));
    }
    assertEquals(2_000, run(TxnRequests.of(txn.build(), 2_000, false)).results().size());
    assertThrows(EtcdException.class, () -> TxnRequests.of(txn.build(), 1_999, false));
  }
}
