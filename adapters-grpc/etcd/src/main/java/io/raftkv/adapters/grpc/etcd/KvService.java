package io.raftkv.adapters.grpc.etcd;

import io.grpc.stub.StreamObserver;
import io.raftkv.application.api.KeyValueStore;
import io.raftkv.application.api.OrderedTransaction;
import io.raftkv.application.api.OrderedTxnReply;
import io.raftkv.application.api.RangeDeletion;
import io.raftkv.application.api.RangeDeletionReply;
import io.raftkv.application.api.ReadConsistency;
import io.raftkv.application.api.WriteReply;
import io.raftkv.application.edge.Admission;
import io.raftkv.application.edge.Tenancy;
import io.raftkv.domain.access.Action;
import io.raftkv.domain.command.Branches;
import io.raftkv.domain.command.Comparison;
import io.raftkv.domain.command.Outcome;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.state.KeyEntry;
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
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** Reads and writes of keys. */
final class KvService extends KVGrpc.KVImplBase {
  /** The largest request, in bytes. */
  static final int REQUEST_BYTES_MAX = 3 << 19;

  /**
   * The greatest number of keys that one request deletes. They leave at one revision, and other
   * writes wait for about a second meanwhile.
   */
  private static final int DELETED_AT_ONCE = 100_000;

  /** The greatest size of the deleted values that a response returns, in bytes. */
  private static final long PREVIOUS_BYTES_MAX = 256L << 20;

  private final Heads heads;
  private final RangeReads reads;

  KvService(Heads heads, RangeReads reads) {
    this.heads = heads;
    this.reads = reads;
  }

  @Override
  public void range(RangeRequest request, StreamObserver<RangeResponse> client) {
    Answer.of(client, caller -> reads.read(caller, RangePlan.of(request)));
  }

  @Override
  public void rangeStream(RangeRequest request, StreamObserver<RangeStreamResponse> client) {
    reads.send(request, client);
  }

  @Override
  public void put(PutRequest request, StreamObserver<PutResponse> client) {
    Answer.of(client, caller -> put(caller, request));
  }

  private CompletableFuture<PutResponse> put(Admission.Granted caller, PutRequest request) {
    checkSize(request.getSerializedSize());
    if (request.getPrevKv() || request.getIgnoreValue() || request.getIgnoreLease()) {
      TxnRequest txn =
          TxnRequest.newBuilder().addSuccess(RequestOp.newBuilder().setRequestPut(request)).build();
      return run(caller, txn)
          .thenApply(
              response ->
                  response.getResponses(0).getResponsePut().toBuilder()
                      .setHeader(response.getHeader())
                      .build());
    }
    TxnRequests.check(request);
    Key key = Messages.key(request.getKey());
    return caller
        .store()
        .put(TxnRequests.command(key, request), null)
        .thenApply(
            reply -> {
              if (reply instanceof WriteReply.Applied(Outcome.Written(long revision, long _))) {
                return PutResponse.newBuilder()
                    .setHeader(heads.of(caller, KeyRange.of(key)).at(revision))
                    .build();
              }
              throw new EtcdFault(Faults.of(reply));
            });
  }

  private static void checkSize(int bytes) {
    if (bytes > REQUEST_BYTES_MAX) {
      throw new EtcdFault(Faults.TOO_LARGE);
    }
  }

  @Override
  public void deleteRange(DeleteRangeRequest request, StreamObserver<DeleteRangeResponse> client) {
    Answer.of(client, caller -> delete(caller, request));
  }

  private CompletableFuture<DeleteRangeResponse> delete(
      Admission.Granted caller, DeleteRangeRequest request) {
    KeyRange range = Messages.range(request.getKey(), request.getRangeEnd());
    KeyValueStore store = Visit.store(caller, Action.WRITE_KEYS, range);
    if (request.getPrevKv()) {
      var _ = Visit.store(caller, Action.READ_KEYS, range);
    }
    CompletableFuture<DeleteRangeResponse> response =
        store
            .deleteRange(
                new RangeDeletion(
                    range.isEmpty() ? List.of() : List.of(range),
                    DELETED_AT_ONCE,
                    request.getPrevKv() ? PREVIOUS_BYTES_MAX : 0),
                null)
            .thenApply(reply -> response(heads.of(caller, range), request, reply));
    return range.isEmpty()
        ? heads.atHome(ReadConsistency.LINEARIZABLE, _ -> response).apply(caller)
        : response;
  }

  private static DeleteRangeResponse response(
      Heads heads, DeleteRangeRequest request, RangeDeletionReply reply) {
    return switch (reply) {
      case RangeDeletionReply.Done done -> {
        if (request.getPrevKv() && !done.hasAllPrevious()) {
          throw new EtcdFault(
              Faults.TIMED_OUT); // the keys are deleted, but the answer is not whole
        }
        DeleteRangeResponse.Builder response =
            DeleteRangeResponse.newBuilder()
                .setHeader(heads.at(done.revision()))
                .setDeleted(done.keys());
        for (KeyEntry entry : done.previous()) {
          response.addPrevKvs(Messages.keyValue(entry, true));
        }
        yield response.build();
      }
      case RangeDeletionReply.Stopped(long _, WriteReply why) ->
          throw new EtcdFault(Faults.of(why));
    };
  }

  @Override
  public void txn(TxnRequest request, StreamObserver<TxnResponse> client) {
    Answer.of(client, caller -> run(caller, request));
  }

  private CompletableFuture<TxnResponse> run(Admission.Granted caller, TxnRequest request) {
    checkSize(request.getSerializedSize());
    OrderedTransaction transaction = atHome(caller, TxnRequests.of(request));
    Map<RangeRequest, CompletableFuture<RangeResponse>> past = new HashMap<>();
    readPast(caller, request, past);
    if (past.isEmpty()) {
      return run(caller, request, transaction, Map.of());
    }
    // These reads come first: if one of them fails, nothing of the transaction may be done.
    return CompletableFuture.allOf(past.values().toArray(CompletableFuture[]::new))
        .thenCompose(
            _ -> {
              Map<RangeRequest, RangeResponse> read = new HashMap<>();
              past.forEach((range, response) -> read.put(range, response.join()));
              return run(caller, request, transaction, read);
            });
  }

  /** Leads a transaction without keys to the caller's shard, by a condition that always holds. */
  private static OrderedTransaction atHome(
      Admission.Granted caller, OrderedTransaction transaction) {
    if (caller.tenancy().home() == Tenancy.FIRST
        || transaction.needs().anyMatch(need -> !need.range().isEmpty())) {
      return transaction;
    }
    List<Branches.Condition> conditions = new ArrayList<>(transaction.conditions());
    caller.rights().readable().parts().stream()
        .limit(1)
        .forEach(
            own ->
                conditions.add(
                    new Branches.Condition(
                        KeyRange.of(OwnWrites.anyKey(own)),
                        Comparison.Relation.GREATER,
                        new Comparison.Operand.Version(-1))));
    return new OrderedTransaction(
        conditions, transaction.then(), transaction.otherwise(), transaction.readBytes());
  }

  private void readPast(
      Admission.Granted caller,
      TxnRequest request,
      Map<RangeRequest, CompletableFuture<RangeResponse>> past) {
    for (List<RequestOp> list : List.of(request.getSuccessList(), request.getFailureList())) {
      for (RequestOp part : list) {
        if (part.hasRequestTxn()) {
          readPast(caller, part.getRequestTxn(), past);
        } else if (part.hasRequestRange() && TxnRequests.isPast(part.getRequestRange())) {
          var _ =
              past.computeIfAbsent(
                  part.getRequestRange(), range -> reads.read(caller, RangePlan.of(range)));
        }
      }
    }
  }

  private CompletableFuture<TxnResponse> run(
      Admission.Granted caller,
      TxnRequest request,
      OrderedTransaction transaction,
      Map<RangeRequest, RangeResponse> past) {
    return caller
        .store()
        .txn(transaction, null)
        .thenApply(
            reply ->
                switch (reply) {
                  case OrderedTxnReply.Done(long revision, var chosen) ->
                      new TxnResponses(past, revision)
                          .of(request, chosen, heads.of(caller, transaction).at(revision));
                  case OrderedTxnReply.Invalid(var fault) ->
                      throw new EtcdFault(
                          fault == OrderedTxnReply.Fault.DUPLICATE_KEY
                              ? Faults.DUPLICATE_KEY
                              : Faults.TOO_MANY_OPERATIONS);
                  case OrderedTxnReply.Failed(WriteReply why) ->
                      throw new EtcdFault(Faults.of(why));
                  case OrderedTxnReply.Unread _ -> throw new EtcdFault(Faults.TIMED_OUT);
                });
  }

  @Override
  public void compact(CompactionRequest request, StreamObserver<CompactionResponse> client) {
    Answer.of(
        client,
        heads.atHome(
            ReadConsistency.STALE,
            caller -> {
              if (request.getRevision() < 1) {
                throw new EtcdFault(Faults.COMPACTED);
              }
              return caller
                  .store()
                  .compact(Heads.ours(request.getRevision()))
                  .thenApply(this::compacted);
            }));
  }

  private CompactionResponse compacted(WriteReply reply) {
    if (reply instanceof WriteReply.Applied(Outcome.Compacted _)) {
      return CompactionResponse.newBuilder().setHeader(heads.now()).build();
    }
    throw new EtcdFault(Faults.of(reply));
  }
}
