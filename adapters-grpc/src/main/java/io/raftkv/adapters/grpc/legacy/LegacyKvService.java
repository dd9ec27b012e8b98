package io.raftkv.adapters.grpc.legacy;

import com.google.protobuf.ByteString;
import io.grpc.stub.StreamObserver;
import io.raftkv.adapters.grpc.call.AuthInterceptor;
import io.raftkv.adapters.grpc.call.CallException;
import io.raftkv.adapters.grpc.call.ClusterCalls;
import io.raftkv.adapters.grpc.call.Fields;
import io.raftkv.adapters.grpc.call.IdempotencyKey;
import io.raftkv.adapters.grpc.call.UnaryResponder;
import io.raftkv.adapters.grpc.server.GrpcOptions;
import io.raftkv.application.admission.UseCases;
import io.raftkv.application.api.WriteReply;
import io.raftkv.application.api.admin.Cluster;
import io.raftkv.application.api.admin.Leadership;
import io.raftkv.application.api.admin.NodeStatus;
import io.raftkv.application.api.kv.KeyValueStore;
import io.raftkv.application.api.kv.PageQuery;
import io.raftkv.application.api.kv.PageReply;
import io.raftkv.application.api.kv.ReadConsistency;
import io.raftkv.application.api.kv.ReadFailure;
import io.raftkv.application.api.kv.ReadReply;
import io.raftkv.application.problem.Problem;
import io.raftkv.application.problem.Problems;
import io.raftkv.application.syntax.ListCursor;
import io.raftkv.domain.command.Outcome;
import io.raftkv.domain.command.Precondition;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.mvcc.KeyEntry;
import io.raftkv.domain.mvcc.VersionedValue;
import io.raftkv.protocol.kvstore.CompareAndSwapRequest;
import io.raftkv.protocol.kvstore.CompareAndSwapResponse;
import io.raftkv.protocol.kvstore.DeleteRequest;
import io.raftkv.protocol.kvstore.DeleteResponse;
import io.raftkv.protocol.kvstore.GetElectionHistoryRequest;
import io.raftkv.protocol.kvstore.GetElectionHistoryResponse;
import io.raftkv.protocol.kvstore.GetLeaderRequest;
import io.raftkv.protocol.kvstore.GetLeaderResponse;
import io.raftkv.protocol.kvstore.GetLeadershipInfoRequest;
import io.raftkv.protocol.kvstore.GetLeadershipInfoResponse;
import io.raftkv.protocol.kvstore.GetRequest;
import io.raftkv.protocol.kvstore.GetResponse;
import io.raftkv.protocol.kvstore.GetStatsRequest;
import io.raftkv.protocol.kvstore.GetStatsResponse;
import io.raftkv.protocol.kvstore.GetTTLRequest;
import io.raftkv.protocol.kvstore.GetTTLResponse;
import io.raftkv.protocol.kvstore.GetWithVersionRequest;
import io.raftkv.protocol.kvstore.GetWithVersionResponse;
import io.raftkv.protocol.kvstore.KVStoreGrpc;
import io.raftkv.protocol.kvstore.ListRequest;
import io.raftkv.protocol.kvstore.ListResponse;
import io.raftkv.protocol.kvstore.PutRequest;
import io.raftkv.protocol.kvstore.PutResponse;
import io.raftkv.protocol.kvstore.SetTTLRequest;
import io.raftkv.protocol.kvstore.SetTTLResponse;
import io.raftkv.protocol.kvstore.StepdownRequest;
import io.raftkv.protocol.kvstore.StepdownResponse;
import io.raftkv.protocol.kvstore.TransferLeadershipRequest;
import io.raftkv.protocol.kvstore.TransferLeadershipResponse;
import io.raftkv.protocol.kvstore.WatchEvent;
import io.raftkv.protocol.kvstore.WatchRequest;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The service {@code kvstore.KVStore}, for clients of the first RaftKV. Thread-safe. */
public final class LegacyKvService extends KVStoreGrpc.KVStoreImplBase {
  /** The most bytes of keys in a page. A page has at least one key, however long. */
  private static final long PAGE_BYTES_MAX = 3L << 20;

  private static final int LIMIT_DEFAULT = 1_000;
  private static final int LIMIT_MAX = 10_000;

  private final UseCases useCases;
  private final int maxKeyBytes;
  private final int maxValueBytes;
  private final LegacyWatches watches;

  public LegacyKvService(UseCases useCases, GrpcOptions options) {
    this.useCases = useCases;
    this.maxKeyBytes = options.maxKeyBytes();
    this.maxValueBytes = options.maxRequestBytes();
    this.watches = new LegacyWatches(maxKeyBytes);
  }

  private KeyValueStore store() {
    return AuthInterceptor.ADMISSION.get().store();
  }

  private Key key(String text) {
    return Fields.key(ByteString.copyFromUtf8(text), maxKeyBytes);
  }

  /** Returns the leader's gRPC address for clients, or an empty text if it is unknown. */
  private String leader() {
    return text(useCases.cluster().leadership().leaderGrpcAddress());
  }

  private static String text(@Nullable String text) {
    return text == null ? "" : text;
  }

  /** Returns the value that was read, or null if the key does not exist. */
  private static @Nullable VersionedValue found(ReadReply reply) {
    return switch (reply) {
      case ReadReply.Found found -> found.versioned();
      case ReadReply.NotFound _ -> null;
      case ReadFailure failure -> throw new CallException(Problems.of(failure));
    };
  }

  @Override
  public void get(GetRequest request, StreamObserver<GetResponse> client) {
    ReadConsistency consistency =
        request.getStale() ? ReadConsistency.STALE : ReadConsistency.LINEARIZABLE;
    UnaryResponder.handle(
        client,
        responder ->
            responder.read(
                reading(request.getKey(), consistency),
                reply -> {
                  GetResponse.Builder response = GetResponse.newBuilder();
                  VersionedValue found = found(reply);
                  if (found != null) {
                    response.setFound(true).setValue(Fields.bytes(found.value()));
                  }
                  return response.setFromLeader(isLeader()).build();
                }));
  }

  private boolean isLeader() {
    NodeStatus status = useCases.node().status();
    return status.role().equals(Leadership.LEADER) || status.role().equals(Leadership.STANDALONE);
  }

  @Override
  public void getWithVersion(
      GetWithVersionRequest request, StreamObserver<GetWithVersionResponse> client) {
    read(
        client,
        request.getKey(),
        found ->
            found == null
                ? GetWithVersionResponse.getDefaultInstance()
                : GetWithVersionResponse.newBuilder()
                    .setFound(true)
                    .setValue(Fields.bytes(found.value()))
                    .setVersion(found.version())
                    .build());
  }

  @Override
  public void getTTL(GetTTLRequest request, StreamObserver<GetTTLResponse> client) {
    read(
        client,
        request.getKey(),
        found -> {
          GetTTLResponse.Builder response = GetTTLResponse.newBuilder();
          if (found == null) {
            response.setTtlSeconds(-1).setError("key not found");
          } else if (found.hasDeadline()) {
            Duration left = useCases.deadlines().remaining(found.deadlineMillis());
            response.setHasTtl(true).setTtlSeconds(Math.max(1, left.plusMillis(999).toSeconds()));
          }
          return response.build();
        });
  }

  private <R> void read(
      StreamObserver<R> client, String key, Function<@Nullable VersionedValue, R> response) {
    UnaryResponder.handle(
        client,
        responder ->
            responder.read(
                reading(key, ReadConsistency.LINEARIZABLE), reply -> response.apply(found(reply))));
  }

  /** Returns a read that any thread may run. Only the call's own thread knows the caller. */
  private Supplier<CompletableFuture<ReadReply>> reading(String text, ReadConsistency consistency) {
    KeyValueStore store = store();
    Key key = key(text);
    return () -> store.get(key, consistency);
  }

  @Override
  public void put(PutRequest request, StreamObserver<PutResponse> client) {
    UnaryResponder.call(
        client,
        () ->
            store()
                .put(
                    key(request.getKey()),
                    Fields.value(request.getValue(), maxValueBytes),
                    Fields.timeToLive(Duration.ofSeconds(request.getTtlSeconds())),
                    Precondition.NONE,
                    IdempotencyKey.ofCall(request)),
        reply -> {
          var _ = Fields.applied(reply, Outcome.Written.class);
          return PutResponse.newBuilder().setSuccess(true).setLeader(leader()).build();
        });
  }

  @Override
  public void delete(DeleteRequest request, StreamObserver<DeleteResponse> client) {
    UnaryResponder.call(
        client,
        () ->
            store()
                .delete(key(request.getKey()), Precondition.NONE, IdempotencyKey.ofCall(request)),
        reply -> {
          var _ = Fields.applied(reply, Outcome.Deleted.class);
          return DeleteResponse.newBuilder().setSuccess(true).setLeader(leader()).build();
        });
  }

  @Override
  public void compareAndSwap(
      CompareAndSwapRequest request, StreamObserver<CompareAndSwapResponse> client) {
    long expected = request.getExpectedVersion();
    UnaryResponder.call(
        client,
        () ->
            store()
                .put(
                    key(request.getKey()),
                    Fields.value(request.getNewValue(), maxValueBytes),
                    null,
                    expected == 0
                        ? new Precondition.Absent()
                        : new Precondition.VersionIs(expected),
                    IdempotencyKey.ofCall(request)),
        reply -> {
          if (reply instanceof WriteReply.Applied(Outcome.PreconditionFailed failed)) {
            throw mismatch(expected, failed.currentVersion(), Problems.of(reply));
          }
          return CompareAndSwapResponse.newBuilder()
              .setSuccess(true)
              .setCurrentVersion(Fields.applied(reply, Outcome.Written.class).version())
              .setLeader(leader())
              .build();
        });
  }

  /** Creates the error of a swap. Its text names the version, since old clients show only texts. */
  private static CallException mismatch(long expected, long current, Problem problem) {
    String text =
        current == 0
            ? "the key does not exist"
            : "the current version is " + Long.toUnsignedString(current);
    return new CallException(
        new Problem(
            problem.kind(),
            problem.code(),
            "version mismatch: expected " + Long.toUnsignedString(expected) + ", but " + text,
            problem.details()));
  }

  @Override
  public void setTTL(SetTTLRequest request, StreamObserver<SetTTLResponse> client) {
    UnaryResponder.call(
        client,
        () ->
            store()
                .setTimeToLive(
                    key(request.getKey()),
                    Fields.timeToLive(Duration.ofSeconds(request.getTtlSeconds())),
                    IdempotencyKey.ofCall(request)),
        reply -> {
          var _ = Fields.applied(reply, Outcome.DeadlineSet.class);
          return SetTTLResponse.newBuilder().setSuccess(true).setLeader(leader()).build();
        });
  }

  @Override
  public void list(ListRequest request, StreamObserver<ListResponse> client) {
    UnaryResponder.handle(
        client,
        responder -> {
          PageQuery query =
              new PageQuery(
                  range(request),
                  request.getReverse(),
                  limit(request.getLimit()),
                  Long.MAX_VALUE,
                  ReadConsistency.LINEARIZABLE);
          KeyValueStore store = store();
          responder.respond(store, query, page -> listResponse(page, request.getReverse()));
        });
  }

  private static int limit(int wanted) {
    if (wanted == 0) {
      return LIMIT_DEFAULT;
    }
    return wanted < 0 ? LIMIT_MAX : Math.min(wanted, LIMIT_MAX);
  }

  private KeyRange range(ListRequest request) {
    KeyRange range = KeyRange.prefix(bound(request.getPrefix(), "prefix"));
    byte[] start = bound(request.getStart(), "start");
    if (start.length > 0) {
      range = range.from(Key.wrap(start), true);
    }
    byte[] end = bound(request.getEnd(), "end");
    if (end.length > 0) {
      range = range.to(Key.wrap(end), true);
    }
    if (!request.getCursor().isEmpty()) {
      Key last = ListCursor.parse(request.getCursor(), request.getReverse());
      if (last == null) {
        throw new CallException(Problems.invalidCursor());
      }
      range = request.getReverse() ? range.to(last, false) : range.from(last, false);
    }
    return range;
  }

  private byte[] bound(String text, String name) {
    return Fields.bound(ByteString.copyFromUtf8(text), name, maxKeyBytes);
  }

  @Override
  public void getStats(GetStatsRequest request, StreamObserver<GetStatsResponse> client) {
    UnaryResponder.call(client, () -> LegacyLeaderMessages.stats(useCases), all -> all);
  }

  @Override
  public void getLeader(GetLeaderRequest request, StreamObserver<GetLeaderResponse> client) {
    UnaryResponder.handle(
        client,
        responder ->
            responder.send(
                LegacyLeaderMessages.leader(useCases, AuthInterceptor.ORIGIN.get().called())));
  }

  @Override
  public void getLeadershipInfo(
      GetLeadershipInfoRequest request, StreamObserver<GetLeadershipInfoResponse> client) {
    Leadership leadership =
        AuthInterceptor.ADMISSION.get().statusFilter().of(useCases.cluster().leadership());
    UnaryResponder.handle(
        client, responder -> responder.send(LegacyLeaderMessages.info(leadership)));
  }

  @Override
  public void getElectionHistory(
      GetElectionHistoryRequest request, StreamObserver<GetElectionHistoryResponse> client) {
    UnaryResponder.handle(
        client,
        responder -> responder.send(LegacyLeaderMessages.history(useCases.cluster().elections())));
  }

  @Override
  public void stepdown(StepdownRequest request, StreamObserver<StepdownResponse> client) {
    UnaryResponder.handle(
        client,
        responder -> {
          // Cluster.stepDown asks the leader, wherever it is. These clients mean the called node.
          if (useCases.cluster().leadership().isLeader()) {
            responder.respond(useCases.cluster().stepDown(), LegacyLeaderMessages::steppedDown);
          } else {
            responder.send(LegacyLeaderMessages.NOT_THE_LEADER);
          }
        });
  }

  @Override
  public void transferLeadership(
      TransferLeadershipRequest request, StreamObserver<TransferLeadershipResponse> client) {
    UnaryResponder.handle(
        client,
        responder -> {
          String target = request.getTargetNodeId();
          if (Cluster.isNodeId(target)) {
            responder.respond(
                useCases.cluster().transfer(target),
                reply -> LegacyLeaderMessages.transferred(target, reply));
          } else {
            responder.send(
                LegacyLeaderMessages.notTransferred(target, ClusterCalls.INVALID_NODE_ID));
          }
        });
  }

  @Override
  public void watch(WatchRequest request, StreamObserver<WatchEvent> client) {
    watches.open(request, client);
  }

  private static ListResponse listResponse(PageReply.Page page, boolean reverse) {
    ListResponse.Builder response = ListResponse.newBuilder();
    Key last = null;
    long bytes = 0;
    for (KeyEntry entry : page.entries()) {
      bytes += entry.key().size();
      if (last != null && bytes > PAGE_BYTES_MAX) {
        break;
      }
      last = entry.key();
      response.addKeys(last.utf8());
    }
    boolean more = page.hasMore() || response.getKeysCount() < page.entries().size();
    response.setCount(response.getKeysCount()).setTotal(response.getKeysCount()).setHasMore(more);
    if (more && last != null) {
      response.setNextCursor(ListCursor.after(last, reverse));
    }
    return response.build();
  }
}
