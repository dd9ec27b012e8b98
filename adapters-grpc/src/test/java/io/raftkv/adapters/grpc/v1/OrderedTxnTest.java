package io.raftkv.adapters.grpc.v1;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.grpc.StatusRuntimeException;
import io.raftkv.adapters.grpc.fixture.ServedCalls;
import io.raftkv.protocol.v1.CompactRequest;
import io.raftkv.protocol.v1.Comparison.Relation;
import io.raftkv.protocol.v1.GetRequest;
import io.raftkv.protocol.v1.GrantLeaseRequest;
import io.raftkv.protocol.v1.KVGrpc;
import io.raftkv.protocol.v1.KeyRange;
import io.raftkv.protocol.v1.KeyValue;
import io.raftkv.protocol.v1.LeaseGrpc;
import io.raftkv.protocol.v1.OrderedOperation;
import io.raftkv.protocol.v1.OrderedOperationResult;
import io.raftkv.protocol.v1.OrderedTxn;
import io.raftkv.protocol.v1.OrderedTxnRequest;
import io.raftkv.protocol.v1.OrderedTxnResponse;
import io.raftkv.protocol.v1.PutRequest;
import io.raftkv.protocol.v1.RangeComparison;
import io.raftkv.protocol.v1.RangeRequest;
import io.raftkv.protocol.v1.RangeResponse;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

/** Checks ordered transactions, compaction, and counts of keys. */
final class OrderedTxnTest {
  private ServedCalls served;
  private KVGrpc.KVBlockingStub client;

  @BeforeEach
  void start() throws IOException {
    served = new ServedCalls();
    client = KVGrpc.newBlockingStub(served.channel).withDeadlineAfter(20, TimeUnit.SECONDS);
    for (String key : List.of("a/1", "a/2", "a/3", "b")) {
      var _ = client.put(PutRequest.newBuilder().setKey(bytes(key)).setValue(bytes("1")).build());
    }
  }

  @AfterEach
  void stop() {
    served.close();
  }

  private static ByteString bytes(String text) {
    return ByteString.copyFromUtf8(text);
  }

  private static KeyRange prefix(String prefix) {
    return KeyRange.newBuilder().setPrefix(bytes(prefix)).build();
  }

  private static OrderedOperation put(OrderedOperation.Put.Builder put) {
    return OrderedOperation.newBuilder().setPut(put).build();
  }

  private static OrderedOperation.Put.Builder put(String key, String value) {
    return OrderedOperation.Put.newBuilder().setKey(bytes(key)).setValue(bytes(value));
  }

  private static OrderedOperation delete(String prefix) {
    return OrderedOperation.newBuilder()
        .setDelete(OrderedOperation.Delete.newBuilder().setRange(prefix(prefix)))
        .build();
  }

  private static OrderedOperation range(String prefix) {
    return OrderedOperation.newBuilder()
        .setRange(
            OrderedOperation.Range.newBuilder()
                .setRange(prefix(prefix))
                .setLimit(2)
                .setReverse(true)
                .setCount(true))
        .build();
  }

  private OrderedTxnResponse run(OrderedTxn txn) {
    return client.orderedTxn(OrderedTxnRequest.newBuilder().setTxn(txn).build());
  }

  private String refusal(OrderedOperation operation) {
    return codes(() -> run(OrderedTxn.newBuilder().addThen(operation).build()));
  }

  private static String codes(Executable call) {
    return ServedCalls.codes(assertThrows(StatusRuntimeException.class, call));
  }

  private static List<String> keys(List<KeyValue> kvs) {
    return kvs.stream().map(kv -> kv.getKey().toStringUtf8()).toList();
  }

  @Test
  void readsSeeTheWritesBeforeThem() {
    OrderedTxn within =
        OrderedTxn.newBuilder()
            .addCompare(
                RangeComparison.newBuilder()
                    .setRange(prefix("b"))
                    .setRelation(Relation.RELATION_EQUAL)
                    .setValue(bytes("2")))
            .addOtherwise(put(put("c", "3")))
            .build();
    OrderedTxnResponse response =
        run(
            OrderedTxn.newBuilder()
                .addCompare(
                    RangeComparison.newBuilder()
                        .setRange(prefix("a/"))
                        .setRelation(Relation.RELATION_GREATER)
                        .setVersion(0))
                .addThen(range("a/"))
                .addThen(put(put("a/4", "4")))
                .addThen(range("a/"))
                .addThen(OrderedOperation.newBuilder().setTxn(within))
                .addThen(delete("b"))
                .build());
    assertEquals(5, response.getRevision());
    assertTrue(response.getResult().getSucceeded());
    List<OrderedOperationResult> results = response.getResult().getResultsList();
    assertEquals(List.of("a/3", "a/2"), keys(results.get(0).getRange().getKvsList()));
    assertEquals(3, results.get(0).getRange().getTotal());
    assertEquals(1, results.get(1).getPut().getVersion());
    assertEquals(List.of("a/4", "a/3"), keys(results.get(2).getRange().getKvsList()));
    assertTrue(results.get(2).getRange().getMore());
    assertFalse(results.get(3).getTxn().getSucceeded());
    assertEquals(1, results.get(3).getTxn().getResults(0).getPut().getVersion());
    assertEquals(1, results.get(4).getDelete().getDeleted());
  }

  @Test
  void aPutKeepsTheValueOrTheLifetime() {
    long lease =
        LeaseGrpc.newBlockingStub(served.channel)
            .grant(GrantLeaseRequest.newBuilder().setTtlMillis(60_000).build())
            .getLease()
            .getId();
    var _ = run(txn(put(put("b", "").setKeepValue(true).setLease(lease))));
    KeyValue leased = get("b");
    assertEquals("1", leased.getValue().toStringUtf8());
    assertEquals(lease, leased.getLease());
    var _ = run(txn(put(put("b", "2").setKeepLifetime(true))));
    KeyValue written = get("b");
    assertEquals("2", written.getValue().toStringUtf8());
    assertEquals(lease, written.getLease());
    assertEquals(3, written.getVersion());
    assertEquals("NOT_FOUND key_not_found", refusal(put(put("x", "").setKeepValue(true))));
    assertEquals("NOT_FOUND lease_not_found", refusal(put(put("x", "").setLease(9))));
  }

  private static OrderedTxn txn(OrderedOperation operation) {
    return OrderedTxn.newBuilder().addThen(operation).build();
  }

  private KeyValue get(String key) {
    return client.get(GetRequest.newBuilder().setKey(bytes(key)).build()).getKv();
  }

  @Test
  void invalidTransactionsAreRefused() {
    assertEquals(
        "INVALID_ARGUMENT invalid_request", refusal(OrderedOperation.getDefaultInstance()));
    assertEquals("INVALID_ARGUMENT invalid_request", refusal(delete("")));
    assertEquals(
        "INVALID_ARGUMENT invalid_request", refusal(put(put("b", "2").setKeepValue(true))));
    assertEquals(
        "INVALID_ARGUMENT invalid_request",
        refusal(put(put("b", "").setKeepLifetime(true).setTtlMillis(1))));
    assertEquals(
        "INVALID_ARGUMENT duplicate_key",
        codes(() -> run(txn(delete("b")).toBuilder().addThen(put(put("b", "2"))).build())));
    OrderedTxn deep = OrderedTxn.getDefaultInstance();
    for (int i = 0; i < 17; i++) {
      deep = txn(OrderedOperation.newBuilder().setTxn(deep).build());
    }
    OrderedTxn tooDeep = deep;
    assertEquals("INVALID_ARGUMENT too_deep", codes(() -> run(tooDeep)));
    assertEquals(
        "INVALID_ARGUMENT invalid_request",
        codes(
            () ->
                run(
                    OrderedTxn.newBuilder()
                        .addCompare(RangeComparison.newBuilder().setRange(prefix("b")))
                        .build())));
  }

  @Test
  void compactedRevisionsCannotBeRead() {
    var _ = client.compact(CompactRequest.newBuilder().setRevision(3).build());
    GetRequest.Builder old = GetRequest.newBuilder().setKey(bytes("a/1"));
    assertTrue(client.get(old.setRevision(3).build()).hasKv());
    assertEquals("OUT_OF_RANGE compacted", codes(() -> client.get(old.setRevision(2).build())));
    assertEquals(
        "OUT_OF_RANGE compacted",
        codes(() -> client.compact(CompactRequest.newBuilder().setRevision(3).build())));
    assertEquals(
        "OUT_OF_RANGE future_revision",
        codes(() -> client.compact(CompactRequest.newBuilder().setRevision(9).build())));
  }

  @Test
  void aPageReportsTheNumberOfAllKeysOnRequest() {
    RangeRequest.Builder request = RangeRequest.newBuilder().setRange(prefix("a/")).setLimit(1);
    assertFalse(client.range(request.build()).hasTotal());
    RangeResponse page = client.range(request.setCount(true).build());
    assertEquals(3, page.getTotal());
    assertEquals(1, page.getKvsCount());
    assertTrue(page.getMore());
  }
}
