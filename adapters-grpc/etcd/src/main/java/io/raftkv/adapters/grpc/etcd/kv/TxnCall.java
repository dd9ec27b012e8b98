package io.raftkv.adapters.grpc.etcd.kv;

import com.google.protobuf.ByteString;
import io.raftkv.adapters.grpc.etcd.call.EtcdErrors;
import io.raftkv.adapters.grpc.etcd.call.EtcdException;
import io.raftkv.adapters.grpc.etcd.call.EtcdResponder;
import io.raftkv.adapters.grpc.etcd.call.ResponseHeaders;
import io.raftkv.application.admission.Admission;
import io.raftkv.application.api.WriteReply;
import io.raftkv.application.api.kv.OrderedTransaction;
import io.raftkv.application.api.kv.OrderedTxnReply;
import io.raftkv.application.budget.Reservation;
import io.raftkv.protocol.etcd.DeleteRangeRequest;
import io.raftkv.protocol.etcd.RangeRequest;
import io.raftkv.protocol.etcd.RangeRequest.SortTarget;
import io.raftkv.protocol.etcd.RequestOp;
import io.raftkv.protocol.etcd.TxnRequest;
import io.raftkv.protocol.etcd.TxnResponse;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** The execution of one Txn request of etcd, from its reads of past revisions to its response. */
record TxnCall(
    ResponseHeaders responseHeaders,
    RangeReads reads,
    Admission.Granted caller,
    TxnRequest request,
    OrderedTransaction transaction) {

  /** The results of the ranges at past revisions, and their size in the response. */
  private static final class Past {
    private final Map<RangeRequest, RangeResult> results = new HashMap<>();
    private long bytes;
    private long keys;
  }

  CompletableFuture<TxnResponse> run(Reservation memory) {
    List<RangeRequest> past = ranges(request).filter(TxnRequests::isPast).toList();
    // The reads of the past come first: if one of them fails, nothing of the transaction may be
    // done.
    Supplier<CompletableFuture<TxnResponses>> run = () -> readPast(past).thenCompose(this::apply);
    return (transaction.onlyReads()
            ? memory.read(
                () -> run.get().thenApply(this::checked), TxnResponses::bytes, TxnResponses::stored)
            : memory.write(keysAtMost(request), run, TxnResponses::bytes, TxnResponses::stored))
        .thenApply(EtcdResponder::granted)
        .thenCompose(responses -> reads.build(responses.bytes(), responses::build));
  }

  private TxnResponses checked(TxnResponses responses) {
    reads.checkSize(responses.bytes(), responses.keys());
    return responses;
  }

  private static Stream<RangeRequest> ranges(TxnRequest request) {
    return Stream.concat(request.getSuccessList().stream(), request.getFailureList().stream())
        .flatMap(
            part ->
                part.hasRequestRange()
                    ? Stream.of(part.getRequestRange())
                    : part.hasRequestTxn() ? ranges(part.getRequestTxn()) : Stream.empty());
  }

  /** Returns the most keys that the response can have. */
  private static long keysAtMost(TxnRequest request) {
    return Math.max(keysAtMost(request.getSuccessList()), keysAtMost(request.getFailureList()));
  }

  private static long keysAtMost(List<RequestOp> parts) {
    long keys = 0;
    for (RequestOp part : parts) {
      RangeRequest range = part.getRequestRange();
      DeleteRangeRequest deletion = part.getRequestDeleteRange();
      keys +=
          switch (part.getRequestCase()) {
            case REQUEST_RANGE ->
                range.getCountOnly() ? 0 : keysAtMost(range.getRangeEnd(), range.getLimit());
            case REQUEST_PUT -> part.getRequestPut().getPrevKv() ? 1 : 0;
            case REQUEST_DELETE_RANGE ->
                deletion.getPrevKv() ? keysAtMost(deletion.getRangeEnd(), 0) : 0;
            case REQUEST_TXN -> keysAtMost(part.getRequestTxn());
            case REQUEST_NOT_SET -> 0;
          };
    }
    return keys;
  }

  private static long keysAtMost(ByteString end, long limit) {
    if (end.isEmpty()) {
      return 1;
    }
    return limit > 0 ? Math.min(limit, Integer.MAX_VALUE) : Integer.MAX_VALUE;
  }

  /** Reads one range after the other, so that the reads end as soon as they are too large. */
  private CompletableFuture<Past> readPast(List<RangeRequest> ranges) {
    Past past = new Past();
    CompletableFuture<Past> read = CompletableFuture.completedFuture(past);
    for (RangeRequest range : ranges) {
      read =
          read.thenCompose(_ -> reads.result(caller, RangePlan.of(range), null))
              .thenApply(
                  result -> {
                    past.results.put(range, result);
                    past.bytes += result.bytes();
                    past.keys += result.entries().size();
                    reads.checkSize(past.bytes, past.keys);
                    return past;
                  });
    }
    return read;
  }

  private CompletableFuture<TxnResponses> apply(Past past) {
    long most = reads.budget().largestBytes();
    boolean readsMany = keysAtMost(request) > 1;
    if (readsMany) {
      most = Math.min(most, reads.loadableBytes());
    }
    // The store counts keys and values, which take a third more as JSON.
    long room = Math.max(0, most - past.bytes) / 4 * 3;
    return reads
        .forSorting(
            caller.store().txn(transaction.readingAtMost(room), null),
            readsMany
                && ranges(request).anyMatch(range -> range.getSortTarget() == SortTarget.VALUE))
        .thenApply(
            reply ->
                switch (reply) {
                  case OrderedTxnReply.Done done ->
                      new TxnResponses(
                          request,
                          done,
                          responseHeaders.of(caller, transaction).at(done.revision()),
                          past.results,
                          reads.budget());
                  case OrderedTxnReply.Invalid(var reason) ->
                      throw new EtcdException(
                          reason == OrderedTxnReply.InvalidReason.DUPLICATE_KEY
                              ? EtcdErrors.DUPLICATE_KEY
                              : EtcdErrors.TOO_MANY_OPERATIONS);
                  case OrderedTxnReply.Failed(WriteReply why) ->
                      throw new EtcdException(EtcdErrors.of(why));
                  case OrderedTxnReply.Unread _ -> throw new EtcdException(EtcdErrors.TIMED_OUT);
                });
  }
}
