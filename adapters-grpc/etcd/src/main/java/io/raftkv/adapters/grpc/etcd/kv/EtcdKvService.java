package io.raftkv.adapters.grpc.etcd.kv;

import io.grpc.stub.StreamObserver;
import io.raftkv.adapters.grpc.etcd.call.CallContext;
import io.raftkv.adapters.grpc.etcd.call.EtcdErrors;
import io.raftkv.adapters.grpc.etcd.call.EtcdException;
import io.raftkv.adapters.grpc.etcd.call.EtcdMessages;
import io.raftkv.adapters.grpc.etcd.call.EtcdResponder;
import io.raftkv.adapters.grpc.etcd.call.ReadYourWrites;
import io.raftkv.adapters.grpc.etcd.call.ResponseHeaders;
import io.raftkv.adapters.grpc.etcd.options.EtcdOptions;
import io.raftkv.adapters.grpc.server.CallMemory;
import io.raftkv.application.admission.Admission;
import io.raftkv.application.admission.CallerShards;
import io.raftkv.application.api.WriteReply;
import io.raftkv.application.api.kv.KeyValueStore;
import io.raftkv.application.api.kv.OrderedTransaction;
import io.raftkv.application.api.kv.RangeDeletion;
import io.raftkv.application.api.kv.RangeDeletionReply;
import io.raftkv.application.budget.Reservation;
import io.raftkv.domain.access.Action;
import io.raftkv.domain.command.Comparison;
import io.raftkv.domain.command.Outcome;
import io.raftkv.domain.command.TxnTree;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.protocol.etcd.CompactionRequest;
import io.raftkv.protocol.etcd.CompactionResponse;
import io.raftkv.protocol.etcd.DeleteRangeRequest;
import io.raftkv.protocol.etcd.DeleteRangeResponse;
import io.raftkv.protocol.etcd.KVGrpc;
import io.raftkv.protocol.etcd.PutRequest;
import io.raftkv.protocol.etcd.PutResponse;
import io.raftkv.protocol.etcd.RangeRequest;
import io.raftkv.protocol.etcd.RangeResponse;
import io.raftkv.protocol.etcd.RangeStreamResponse;
import io.raftkv.protocol.etcd.RequestOp;
import io.raftkv.protocol.etcd.TxnRequest;
import io.raftkv.protocol.etcd.TxnResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** etcd's KV service, on RaftKV's store. */
public final class EtcdKvService extends KVGrpc.KVImplBase {

  private final ResponseHeaders responseHeaders;
  private final RangeReads reads;
  private final int maxRequestBytes;
  private final int txnOperationsMax;

  public EtcdKvService(ResponseHeaders responseHeaders, RangeReads reads, EtcdOptions options) {
    this.maxRequestBytes = options.maxRequestBytes();
    this.txnOperationsMax = options.behavior().maxTxnOperations();
    this.responseHeaders = responseHeaders;
    this.reads = reads;
  }

  @Override
  public void range(RangeRequest request, StreamObserver<RangeResponse> client) {
    Reservation memory = CallMemory.RESERVATION.get();
    EtcdResponder.of(client, caller -> reads.read(caller, RangePlan.of(request), memory));
  }

  @Override
  public void rangeStream(RangeRequest request, StreamObserver<RangeStreamResponse> client) {
    reads.send(request, client);
  }

  @Override
  public void put(PutRequest request, StreamObserver<PutResponse> client) {
    Reservation memory = CallMemory.RESERVATION.get();
    EtcdResponder.of(client, caller -> put(caller, request, memory));
  }

  private CompletableFuture<PutResponse> put(
      Admission.Granted caller, PutRequest request, Reservation memory) {
    checkSize(request.getSerializedSize());
    if (request.getPrevKv() || request.getIgnoreValue() || request.getIgnoreLease()) {
      TxnRequest txn =
          TxnRequest.newBuilder().addSuccess(RequestOp.newBuilder().setRequestPut(request)).build();
      return run(caller, txn, memory)
          .thenApply(
              response ->
                  response.getResponses(0).getResponsePut().toBuilder()
                      .setHeader(response.getHeader())
                      .build());
    }
    Key key = EtcdMessages.key(request.getKey());
    return caller
        .store()
        .put(TxnRequests.command(key, request), null)
        .thenApply(
            reply -> {
              if (reply instanceof WriteReply.Applied(Outcome.Written(long revision, long _))) {
                return PutResponse.newBuilder()
                    .setHeader(responseHeaders.of(caller, KeyRange.of(key)).at(revision))
                    .build();
              }
              throw new EtcdException(EtcdErrors.of(reply));
            });
  }

  private void checkSize(int bytes) {
    if (bytes > maxRequestBytes) {
      throw new EtcdException(EtcdErrors.TOO_LARGE);
    }
  }

  @Override
  public void deleteRange(DeleteRangeRequest request, StreamObserver<DeleteRangeResponse> client) {
    Reservation memory = CallMemory.RESERVATION.get();
    EtcdResponder.of(
        client,
        caller ->
            request.getPrevKv()
                ? deleteWithPrevious(caller, request, memory)
                : delete(caller, request));
  }

  /** Deletes by a transaction, which is refused beforehand if its response would be too large. */
  private CompletableFuture<DeleteRangeResponse> deleteWithPrevious(
      Admission.Granted caller, DeleteRangeRequest request, Reservation memory) {
    TxnRequest txn =
        TxnRequest.newBuilder()
            .addSuccess(RequestOp.newBuilder().setRequestDeleteRange(request))
            .build();
    return run(caller, txn, memory)
        .thenApply(
            response ->
                response.getResponses(0).getResponseDeleteRange().toBuilder()
                    .setHeader(response.getHeader())
                    .build());
  }

  private CompletableFuture<DeleteRangeResponse> delete(
      Admission.Granted caller, DeleteRangeRequest request) {
    checkSize(request.getSerializedSize());
    KeyRange range = EtcdMessages.range(request.getKey(), request.getRangeEnd());
    KeyValueStore store = CallContext.store(caller, Action.WRITE_KEYS, range);
    EtcdResponder.Work<DeleteRangeResponse> deletion =
        _ ->
            store
                .deleteRange(
                    new RangeDeletion(
                        range.isEmpty() ? List.of() : List.of(range), Integer.MAX_VALUE, 0),
                    null)
                .thenApply(reply -> response(responseHeaders.of(caller, range), reply));
    return (range.isEmpty() ? responseHeaders.afterCatchUp(deletion) : deletion).apply(caller);
  }

  private static DeleteRangeResponse response(
      ResponseHeaders responseHeaders, RangeDeletionReply reply) {
    return switch (reply) {
      case RangeDeletionReply.Done done ->
          DeleteRangeResponse.newBuilder()
              .setHeader(responseHeaders.at(done.revision()))
              .setDeleted(done.keys())
              .build();
      case RangeDeletionReply.Stopped(long _, WriteReply why) ->
          throw new EtcdException(EtcdErrors.of(why));
    };
  }

  @Override
  public void txn(TxnRequest request, StreamObserver<TxnResponse> client) {
    Reservation memory = CallMemory.RESERVATION.get();
    EtcdResponder.of(client, caller -> run(caller, request, memory));
  }

  private CompletableFuture<TxnResponse> run(
      Admission.Granted caller, TxnRequest request, Reservation memory) {
    checkSize(request.getSerializedSize());
    // The routing of transactions would not notice that a shard's replica is behind.
    boolean isStale =
        TxnRequests.isSerializable(request) && caller.callerShards().map().live().isEmpty();
    OrderedTransaction transaction = TxnRequests.of(request, txnOperationsMax, isStale);
    return new TxnCall(responseHeaders, reads, caller, request, inCallerShard(caller, transaction))
        .run(memory);
  }

  /** Routes a transaction without keys to the caller's shard, by a condition that always holds. */
  private static OrderedTransaction inCallerShard(
      Admission.Granted caller, OrderedTransaction transaction) {
    if (caller.callerShards().owningGroup() == CallerShards.FIRST
        || transaction.accesses().anyMatch(need -> !need.range().isEmpty())) {
      return transaction;
    }
    List<TxnTree.Condition> conditions = new ArrayList<>(transaction.conditions());
    caller.rights().readable().parts().stream()
        .limit(1)
        .forEach(
            own ->
                conditions.add(
                    new TxnTree.Condition(
                        KeyRange.of(ReadYourWrites.anyKey(own)),
                        Comparison.Relation.GREATER,
                        new Comparison.Operand.Version(-1))));
    return transaction.with(conditions, transaction.then(), transaction.otherwise());
  }

  @Override
  public void compact(CompactionRequest request, StreamObserver<CompactionResponse> client) {
    EtcdResponder.of(
        client,
        responseHeaders.afterCatchUp(
            caller -> {
              if (request.getRevision() == 0 && responseHeaders.compactedRevision(caller) < 0) {
                return CompletableFuture.completedFuture(
                    CompactionResponse.newBuilder().setHeader(responseHeaders.now()).build());
              }
              if (request.getRevision() < 1) {
                throw new EtcdException(EtcdErrors.COMPACTED);
              }
              return caller
                  .store()
                  .compact(ResponseHeaders.fromEtcd(request.getRevision()))
                  .thenApply(this::compacted);
            }));
  }

  private CompactionResponse compacted(WriteReply reply) {
    if (reply instanceof WriteReply.Applied(Outcome.Compacted _)) {
      return CompactionResponse.newBuilder().setHeader(responseHeaders.now()).build();
    }
    throw new EtcdException(EtcdErrors.of(reply));
  }
}
