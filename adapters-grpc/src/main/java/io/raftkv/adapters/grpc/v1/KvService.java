package io.raftkv.adapters.grpc.v1;

import io.grpc.ServerCallHandler;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;
import io.raftkv.adapters.grpc.call.AuthInterceptor;
import io.raftkv.adapters.grpc.call.CallException;
import io.raftkv.adapters.grpc.call.Fields;
import io.raftkv.adapters.grpc.call.UnaryResponder;
import io.raftkv.adapters.grpc.call.WatchStream;
import io.raftkv.adapters.grpc.server.GrpcOptions;
import io.raftkv.application.admission.UseCases;
import io.raftkv.application.api.Refusal;
import io.raftkv.application.api.kv.KeyValueStore;
import io.raftkv.application.api.kv.KvRequest;
import io.raftkv.application.api.kv.OrderedTransaction;
import io.raftkv.application.api.kv.PageQuery;
import io.raftkv.application.api.kv.PageReply;
import io.raftkv.application.api.kv.RangeDeletion;
import io.raftkv.application.api.kv.ReadConsistency;
import io.raftkv.application.api.kv.ReadFailure;
import io.raftkv.application.api.kv.ReadReply;
import io.raftkv.application.api.kv.Transaction;
import io.raftkv.application.api.watch.WatchQuery;
import io.raftkv.application.budget.ResponseSizes;
import io.raftkv.application.budget.ResponseValues;
import io.raftkv.application.problem.Problems;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.Outcome;
import io.raftkv.domain.command.RequestId;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.label.ChangeId;
import io.raftkv.domain.mvcc.KeyEntry;
import io.raftkv.protocol.v1.BeginChangeRequest;
import io.raftkv.protocol.v1.BeginChangeResponse;
import io.raftkv.protocol.v1.CompactRequest;
import io.raftkv.protocol.v1.CompactResponse;
import io.raftkv.protocol.v1.DeleteRangeRequest;
import io.raftkv.protocol.v1.DeleteRangeResponse;
import io.raftkv.protocol.v1.DeleteRequest;
import io.raftkv.protocol.v1.DeleteResponse;
import io.raftkv.protocol.v1.GetRequest;
import io.raftkv.protocol.v1.GetResponse;
import io.raftkv.protocol.v1.GetRoutesRequest;
import io.raftkv.protocol.v1.GetRoutesResponse;
import io.raftkv.protocol.v1.KVGrpc;
import io.raftkv.protocol.v1.MultiplexRequest;
import io.raftkv.protocol.v1.MultiplexResponse;
import io.raftkv.protocol.v1.OrderedTxnRequest;
import io.raftkv.protocol.v1.OrderedTxnResponse;
import io.raftkv.protocol.v1.PutEachRequest;
import io.raftkv.protocol.v1.PutEachResponse;
import io.raftkv.protocol.v1.PutRequest;
import io.raftkv.protocol.v1.PutResponse;
import io.raftkv.protocol.v1.RangeRequest;
import io.raftkv.protocol.v1.RangeResponse;
import io.raftkv.protocol.v1.SetTtlRequest;
import io.raftkv.protocol.v1.SetTtlResponse;
import io.raftkv.protocol.v1.TxnRequest;
import io.raftkv.protocol.v1.TxnResponse;
import io.raftkv.protocol.v1.WatchRequest;
import io.raftkv.protocol.v1.WatchResponse;
import java.time.Instant;
import java.util.List;
import java.util.UUID;

/** The service {@code KV} of {@code raftkv.v1}. Thread-safe. */
public final class KvService extends KVGrpc.KVImplBase {
  /** The most bytes of keys and values in a page. A page has at least one key, however long. */
  private static final long PAGE_BYTES_MAX = 3L << 20;

  private final int maxKeyBytes;
  private final int maxValueBytes;
  private final KvMessages messages;
  private final TxnMessages txnMessages;
  private final OrderedTxnMessages orderedMessages;
  private final WatchMessages watchMessages;
  private final RoutingTable routes;
  private final Multiplexer multiplexer;
  private final ServerCallHandler<PutRequest, PutResponse> carriedPut;

  public KvService(
      UseCases useCases,
      GrpcOptions options,
      RoutingTable routes,
      PutEach putEach,
      Multiplexer multiplexer) {
    this.multiplexer = multiplexer;
    this.carriedPut = putEach.intercepted(ServerCalls.asyncUnaryCall(this::put));
    this.routes = routes;
    this.maxKeyBytes = options.maxKeyBytes();
    this.maxValueBytes = options.maxRequestBytes();
    this.messages = new KvMessages(maxKeyBytes, useCases.deadlines());
    this.txnMessages = new TxnMessages(messages, useCases.deadlines());
    this.orderedMessages = new OrderedTxnMessages(messages);
    this.watchMessages = new WatchMessages(messages);
  }

  private static KeyValueStore store() {
    return AuthInterceptor.ADMISSION.get().store();
  }

  @Override
  public void get(GetRequest request, StreamObserver<GetResponse> client) {
    UnaryResponder.handle(
        client,
        responder -> {
          KeyValueStore store = store();
          Key key = messages.key(request.getKey());
          ReadConsistency consistency = KvMessages.consistency(request.getConsistency());
          long revision = KvMessages.revision(request.getRevision());
          long atMillis = time(request.getAtMillis(), revision);
          KvRequest.Get get =
              new KvRequest.Get(
                  key, revision == 0 ? KvRequest.Get.NOW : revision, consistency, atMillis);
          responder.read(
              () -> store.execute(get),
              reply -> getResponse(key, reply).setAtMillis(atMillis).build());
        });
  }

  private static long time(long atMillis, long revision) {
    if (atMillis < 0 || (atMillis > 0 && revision != 0)) {
      throw new CallException(
          Problems.invalid(
              "invalid_time", "at_millis is positive, and does not go with a revision"));
    }
    return atMillis;
  }

  private GetResponse.Builder getResponse(Key key, ReadReply reply) {
    return switch (reply) {
      case ReadReply.Found(var versioned, long revision) ->
          GetResponse.newBuilder().setRevision(revision).setKv(messages.message(key, versioned));
      case ReadReply.NotFound(long revision) -> GetResponse.newBuilder().setRevision(revision);
      case ReadFailure failure -> throw new CallException(Problems.of(failure));
    };
  }

  @Override
  public void range(RangeRequest request, StreamObserver<RangeResponse> client) {
    UnaryResponder.handle(
        client,
        responder -> {
          KeyValueStore store = store();
          PageQuery query =
              new PageQuery(
                  List.of(messages.page(request.getRange())),
                  KvMessages.revision(request.getRevision()),
                  request.getReverse(),
                  KvMessages.limit(request.getLimit()),
                  request.getKeysOnly() ? Long.MAX_VALUE : PAGE_BYTES_MAX,
                  KvMessages.consistency(request.getConsistency()),
                  request.getCount(),
                  time(request.getAtMillis(), request.getRevision()));
          responder.respond(store, query, page -> rangeResponse(page, request));
        });
  }

  private RangeResponse rangeResponse(PageReply.Page page, RangeRequest request) {
    boolean keysOnly = request.getKeysOnly();
    RangeResponse.Builder response = RangeResponse.newBuilder().setRevision(page.storeRevision());
    if (request.getCount()) {
      response.setTotal(page.total());
    }
    long bytes = 0;
    for (KeyEntry entry : page.entries()) {
      bytes += entry.key().size() + (keysOnly ? 0 : entry.versioned().value().size());
      if (response.getKvsCount() > 0 && bytes > PAGE_BYTES_MAX) {
        break;
      }
      response.addKvs(
          keysOnly
              ? messages.withoutValue(entry.key(), entry.versioned()).build()
              : messages.message(entry));
    }
    return response
        .setAtMillis(request.getAtMillis())
        .setMore(page.hasMore() || response.getKvsCount() < page.entries().size())
        .build();
  }

  @Override
  public void put(PutRequest request, StreamObserver<PutResponse> client) {
    UnaryResponder.handle(
        client,
        responder -> {
          KeyValueStore store = store();
          responder.respond(
              store.put(
                  new Command.Put(
                      Fields.key(request.getKey(), maxKeyBytes),
                      Fields.value(request.getValue(), maxValueBytes),
                      store.deadlines().after(KvMessages.timeToLive(request.getTtlMillis())),
                      KvMessages.precondition(request.getPrecondition()),
                      request.getLease()),
                  KvMessages.id(request.getRequestId(), request)),
              reply -> {
                Outcome.Written written = Fields.applied(reply, Outcome.Written.class);
                return PutResponse.newBuilder()
                    .setRevision(written.revision())
                    .setVersion(written.version())
                    .build();
              });
        });
  }

  @Override
  public void putEach(PutEachRequest request, StreamObserver<PutEachResponse> client) {
    PutEach.serve(request, client, carriedPut);
  }

  @Override
  public StreamObserver<MultiplexRequest> multiplex(StreamObserver<MultiplexResponse> client) {
    return multiplexer.open(client);
  }

  @Override
  public void delete(DeleteRequest request, StreamObserver<DeleteResponse> client) {
    UnaryResponder.call(
        client,
        () ->
            store()
                .delete(
                    Fields.key(request.getKey(), maxKeyBytes),
                    KvMessages.precondition(request.getPrecondition()),
                    KvMessages.id(request.getRequestId(), request)),
        reply -> {
          Outcome.Deleted deleted = Fields.applied(reply, Outcome.Deleted.class);
          return DeleteResponse.newBuilder()
              .setRevision(deleted.revision())
              .setExisted(deleted.existed())
              .build();
        });
  }

  @Override
  public void deleteRange(DeleteRangeRequest request, StreamObserver<DeleteRangeResponse> client) {
    UnaryResponder.handle(
        client,
        responder -> {
          KeyValueStore store = store();
          RangeDeletion deletion = RangeDeletionMessages.deletion(request, messages);
          RequestId id = KvMessages.id(request.getRequestId(), request);
          responder.respondGranted(
              responder
                  .reservation()
                  .write(
                      request.getPrevious() ? Long.MAX_VALUE : 0,
                      () -> store.deleteRange(deletion, id),
                      ResponseSizes::of,
                      ResponseValues::of),
              reply -> RangeDeletionMessages.response(reply, messages));
        });
  }

  @Override
  public void setTtl(SetTtlRequest request, StreamObserver<SetTtlResponse> client) {
    UnaryResponder.call(
        client,
        () ->
            store()
                .setTimeToLive(
                    Fields.key(request.getKey(), maxKeyBytes),
                    KvMessages.timeToLive(request.getTtlMillis()),
                    KvMessages.id(request.getRequestId(), request)),
        reply ->
            SetTtlResponse.newBuilder()
                .setRevision(Fields.applied(reply, Outcome.DeadlineSet.class).revision())
                .build());
  }

  @Override
  public void txn(TxnRequest request, StreamObserver<TxnResponse> client) {
    UnaryResponder.handle(
        client,
        responder -> {
          KeyValueStore store = store();
          Fields.checkValues(TxnMessages.valueBytes(request), maxValueBytes);
          Transaction transaction = txnMessages.transaction(request);
          RequestId id = KvMessages.id(request.getRequestId(), request);
          responder.respondGranted(
              responder
                  .reservation()
                  .write(
                      transaction.readKeysAtMost(),
                      () -> store.txn(transaction, id),
                      reply -> ResponseSizes.of(transaction, reply),
                      ResponseValues::of),
              reply -> txnMessages.response(transaction, reply));
        });
  }

  @Override
  public void orderedTxn(OrderedTxnRequest request, StreamObserver<OrderedTxnResponse> client) {
    UnaryResponder.handle(
        client,
        responder -> {
          KeyValueStore store = store();
          Fields.checkValues(OrderedTxnMessages.valueBytes(request.getTxn()), maxValueBytes);
          OrderedTransaction transaction = orderedMessages.transaction(request.getTxn());
          RequestId id = KvMessages.id(request.getRequestId(), request);
          responder.respondGranted(
              responder
                  .reservation()
                  .run(transaction, () -> store.txn(transaction, id), ResponseSizes::of),
              reply -> orderedMessages.response(transaction, reply));
        });
  }

  @Override
  public void compact(CompactRequest request, StreamObserver<CompactResponse> client) {
    UnaryResponder.call(
        client,
        () -> store().compact(KvMessages.revision(request.getRevision())),
        reply -> {
          var _ = Fields.applied(reply, Outcome.Compacted.class);
          return CompactResponse.getDefaultInstance();
        });
  }

  @Override
  public void watch(WatchRequest request, StreamObserver<WatchResponse> client) {
    UnaryResponder.openStream(
        client,
        () -> {
          WatchQuery query = watchMessages.query(request);
          WatchStream.open(
              AuthInterceptor.ADMISSION.get().watches(),
              query,
              client,
              new WatchResponses(watchMessages, request, query));
        });
  }

  @Override
  public void beginChange(BeginChangeRequest request, StreamObserver<BeginChangeResponse> client) {
    UnaryResponder.handle(
        client,
        responder -> {
          Instant now =
              store()
                  .deadlines()
                  .now()
                  .orElseThrow(() -> new CallException(Problems.of(Refusal.RECOVERING)));
          ChangeId id = ChangeId.issue(now.toEpochMilli(), UUID.randomUUID());
          responder.send(BeginChangeResponse.newBuilder().setId(id.toString()).build());
        });
  }

  @Override
  public void getRoutes(GetRoutesRequest request, StreamObserver<GetRoutesResponse> client) {
    UnaryResponder.handle(
        client,
        responder ->
            responder.send(
                routes.routesFor(AuthInterceptor.ADMISSION.get(), request.getKnownVersion())));
  }
}
