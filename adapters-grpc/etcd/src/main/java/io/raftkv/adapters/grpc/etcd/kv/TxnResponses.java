package io.raftkv.adapters.grpc.etcd.kv;

import io.raftkv.adapters.grpc.etcd.call.EtcdMessages;
import io.raftkv.adapters.grpc.etcd.call.ResponseHeaders;
import io.raftkv.application.api.kv.OrderedTxnReply;
import io.raftkv.application.api.kv.OrderedTxnReply.Chosen;
import io.raftkv.application.api.kv.OrderedTxnReply.Result;
import io.raftkv.application.budget.ResponseBudget;
import io.raftkv.application.budget.ResponseValues;
import io.raftkv.domain.key.StoredValue;
import io.raftkv.domain.mvcc.KeyEntry;
import io.raftkv.protocol.etcd.DeleteRangeRequest;
import io.raftkv.protocol.etcd.DeleteRangeResponse;
import io.raftkv.protocol.etcd.PutRequest;
import io.raftkv.protocol.etcd.PutResponse;
import io.raftkv.protocol.etcd.RangeRequest;
import io.raftkv.protocol.etcd.RequestOp;
import io.raftkv.protocol.etcd.ResponseHeader;
import io.raftkv.protocol.etcd.ResponseOp;
import io.raftkv.protocol.etcd.TxnRequest;
import io.raftkv.protocol.etcd.TxnResponse;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * The response to one Txn request of etcd. Its size is known before it is built: the constructor
 * selects the keys, and leaves the messages to {@link #build}.
 */
final class TxnResponses {
  private final Map<RangeRequest, RangeResult> past;
  private final ResponseBudget budget;
  private final Supplier<TxnResponse> whole;
  private final List<StoredValue> stored = new ArrayList<>();
  private long bytes;
  private long keys;
  private final long revision;
  private final boolean changes; // by all operations
  private boolean changed; // by the operations so far

  /**
   * Creates the response of a transaction.
   *
   * @param past the results for ranges at past revisions
   */
  TxnResponses(
      TxnRequest request,
      OrderedTxnReply.Done done,
      ResponseHeader header,
      Map<RangeRequest, RangeResult> past,
      ResponseBudget budget) {
    this.past = past;
    this.budget = budget;
    this.revision = done.revision();
    this.changes = changes(done.chosen());
    this.whole = of(request, done.chosen(), header);
  }

  /** Returns the memory that the response takes at most. */
  long bytes() {
    return bytes;
  }

  /** Returns the values of the response that lie on disk. */
  List<StoredValue> stored() {
    return stored;
  }

  long keys() {
    return keys;
  }

  TxnResponse build() {
    return whole.get();
  }

  private Supplier<TxnResponse> of(TxnRequest request, Chosen chosen, ResponseHeader header) {
    Iterator<Result> results = chosen.results().iterator();
    boolean succeeded = chosen.succeeded();
    List<Consumer<ResponseOp.Builder>> parts = new ArrayList<>();
    for (RequestOp part : succeeded ? request.getSuccessList() : request.getFailureList()) {
      parts.add(part(part, results.next()));
    }
    return () -> {
      TxnResponse.Builder response =
          TxnResponse.newBuilder().setHeader(header).setSucceeded(succeeded);
      for (Consumer<ResponseOp.Builder> part : parts) {
        ResponseOp.Builder operation = ResponseOp.newBuilder();
        part.accept(operation);
        response.addResponses(operation);
      }
      return response.build();
    };
  }

  /** Returns whether the transaction created a revision. */
  private static boolean changes(Chosen chosen) {
    return chosen.results().stream()
        .anyMatch(
            result ->
                switch (result) {
                  case Result.Written _ -> true;
                  case Result.Deleted(long deleted) -> deleted > 0;
                  case Result.Read _ -> false;
                  case Result.Nested(Chosen inner) -> changes(inner);
                });
  }

  private Consumer<ResponseOp.Builder> part(RequestOp request, Result result) {
    return switch (request.getRequestCase()) {
      case REQUEST_RANGE -> range(request.getRequestRange(), result);
      case REQUEST_PUT -> put(request.getRequestPut(), result);
      case REQUEST_DELETE_RANGE -> deleted(request.getRequestDeleteRange(), result);
      case REQUEST_TXN -> {
        Supplier<TxnResponse> inner =
            of(request.getRequestTxn(), nested(result), ResponseHeader.getDefaultInstance());
        yield response -> response.setResponseTxn(inner.get());
      }
      case REQUEST_NOT_SET -> throw new IllegalStateException("refused before");
    };
  }

  /** Returns the header of a part, which has only the revision that the part has seen. */
  private ResponseHeader header() {
    long seen = changes && !changed ? revision - 1 : revision;
    return ResponseHeader.newBuilder().setRevision(ResponseHeaders.toEtcd(seen)).build();
  }

  private Consumer<ResponseOp.Builder> range(RangeRequest request, Result result) {
    RangeResult earlier = past.get(request);
    RangeResult range =
        earlier == null ? current(request, (Result.Read) result) : earlier.withHeader(header());
    bytes += range.bytes();
    stored.addAll(range.stored());
    keys += range.entries().size();
    return response -> response.setResponseRange(range.response());
  }

  private RangeResult current(RangeRequest request, Result.Read found) {
    return RangePlan.of(request)
        .result(header(), found.entries(), found.hasMore(), found.total(), budget);
  }

  private Consumer<ResponseOp.Builder> put(PutRequest request, Result result) {
    changed = true;
    PutResponse.Builder put = PutResponse.newBuilder().setHeader(header());
    List<KeyEntry> before = request.getPrevKv() ? before(result) : List.of();
    return response -> {
      before.forEach(entry -> put.setPrevKv(EtcdMessages.keyValue(entry, true)));
      response.setResponsePut(put);
    };
  }

  private Consumer<ResponseOp.Builder> deleted(DeleteRangeRequest request, Result result) {
    List<KeyEntry> before = request.getPrevKv() ? before(result) : List.of();
    Result own = request.getPrevKv() ? nested(result).results().getLast() : result;
    long deleted = ((Result.Deleted) own).keys();
    changed |= deleted > 0;
    DeleteRangeResponse.Builder deletion =
        DeleteRangeResponse.newBuilder().setDeleted(deleted).setHeader(header());
    return response -> {
      before.forEach(entry -> deletion.addPrevKvs(EtcdMessages.keyValue(entry, true)));
      response.setResponseDeleteRange(deletion);
    };
  }

  /** Returns the keys that were read before a write replaced them, and counts them. */
  private List<KeyEntry> before(Result result) {
    List<KeyEntry> entries = ((Result.Read) nested(result).results().getFirst()).entries();
    bytes += ResponseBudget.bytesOf(entries, true);
    stored.addAll(ResponseValues.of(entries));
    keys += entries.size();
    return entries;
  }

  private static Chosen nested(Result result) {
    return ((Result.Nested) result).chosen();
  }
}
