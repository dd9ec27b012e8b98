package io.raftkv.adapters.grpc.etcd.lease;

import com.google.protobuf.ByteString;
import io.grpc.Context;
import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.raftkv.adapters.grpc.etcd.call.CallContext;
import io.raftkv.adapters.grpc.etcd.call.EtcdException;
import io.raftkv.adapters.grpc.etcd.call.EtcdMessages;
import io.raftkv.adapters.grpc.etcd.call.EtcdResponder;
import io.raftkv.adapters.grpc.etcd.call.ResponseHeaders;
import io.raftkv.adapters.grpc.etcd.kv.RangePlan;
import io.raftkv.adapters.grpc.etcd.kv.RangeReads;
import io.raftkv.application.admission.Admission;
import io.raftkv.application.api.lock.Locks;
import io.raftkv.domain.key.Key;
import io.raftkv.protocol.etcd.CampaignRequest;
import io.raftkv.protocol.etcd.CampaignResponse;
import io.raftkv.protocol.etcd.ElectionGrpc;
import io.raftkv.protocol.etcd.LeaderKey;
import io.raftkv.protocol.etcd.LeaderRequest;
import io.raftkv.protocol.etcd.LeaderResponse;
import io.raftkv.protocol.etcd.ProclaimRequest;
import io.raftkv.protocol.etcd.ProclaimResponse;
import io.raftkv.protocol.etcd.RangeRequest;
import io.raftkv.protocol.etcd.RangeRequest.SortTarget;
import io.raftkv.protocol.etcd.RangeResponse;
import io.raftkv.protocol.etcd.ResignRequest;
import io.raftkv.protocol.etcd.ResignResponse;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/** etcd's Election service, on RaftKV's locks. The leader is the first in the queue of a name. */
public final class EtcdElectionService extends ElectionGrpc.ElectionImplBase {
  private static final Status NO_LEADER = Status.UNKNOWN.withDescription("election: no leader");
  private static final Status NOT_LEADER = Status.UNKNOWN.withDescription("election: not leader");
  private static final Status NO_LEADER_KEY =
      Status.UNKNOWN.withDescription("\"leader\" field must be provided");

  private final ResponseHeaders responseHeaders;
  private final LockRequests requests;
  private final RangeReads reads;

  public EtcdElectionService(
      ResponseHeaders responseHeaders, RangeReads reads, int maxRequestBytes) {
    this.responseHeaders = responseHeaders;
    this.requests = new LockRequests(maxRequestBytes);
    this.reads = reads;
  }

  @Override
  public void campaign(CampaignRequest request, StreamObserver<CampaignResponse> client) {
    EtcdResponder.of(
        client,
        responseHeaders.atLock(
            request.getName(),
            caller ->
                requests
                    .acquire(
                        caller,
                        request.getName(),
                        request.getLease(),
                        EtcdMessages.value(request.getValue()))
                    .thenApply(leader -> responseHeaders.acknowledge(caller, leader))
                    .thenApply(
                        leader ->
                            CampaignResponse.newBuilder()
                                .setLeader(
                                    LeaderKey.newBuilder()
                                        .setName(request.getName())
                                        .setKey(EtcdMessages.bytes(leader.key()))
                                        .setRev(ResponseHeaders.toEtcd(leader.token()))
                                        .setLease(leader.lease()))
                                .build())));
  }

  @Override
  public void proclaim(ProclaimRequest request, StreamObserver<ProclaimResponse> client) {
    EtcdResponder.of(
        client,
        caller -> {
          ElectionTerm term = term(request.hasLeader(), request.getLeader());
          if (term == null) {
            throw new EtcdException(NOT_LEADER);
          }
          requests.checkSize(term.name(), term.lease(), request.getValue().size());
          return caller
              .locks()
              .proclaim(
                  EtcdMessages.key(term.name()),
                  term.lease(),
                  term.token(),
                  EtcdMessages.value(request.getValue()))
              .thenApply(
                  reply -> {
                    Locks.Contender now = EtcdLockService.done(reply, NOT_LEADER);
                    return ProclaimResponse.newBuilder()
                        .setHeader(
                            responseHeaders
                                .of(caller, ResponseHeaders.queue(term.name()))
                                .at(now.revision()))
                        .build();
                  });
        });
  }

  private static @Nullable ElectionTerm term(boolean isGiven, LeaderKey leader) {
    if (!isGiven) {
      throw new EtcdException(NO_LEADER_KEY);
    }
    return ElectionTerm.of(leader);
  }

  /** Ends the term. As in etcd, the request also succeeds if the term is over already. */
  @Override
  public void resign(ResignRequest request, StreamObserver<ResignResponse> client) {
    EtcdResponder.of(
        client,
        responseHeaders.afterCatchUp(
            caller -> {
              ElectionTerm term = term(request.hasLeader(), request.getLeader());
              return term == null
                  ? CompletableFuture.completedFuture(
                      ResignResponse.newBuilder()
                          .setHeader(responseHeaders.of(caller).now())
                          .build())
                  : responseHeaders.atLock(term.name(), _ -> resign(caller, term)).apply(caller);
            }));
  }

  private static CompletableFuture<ResignResponse> resign(
      Admission.Granted caller, ElectionTerm term) {
    return caller
        .locks()
        .release(EtcdMessages.key(term.name()), term.lease(), term.token())
        .thenApply(
            reply -> {
              var _ = EtcdLockService.done(reply, NOT_LEADER);
              return ResignResponse.getDefaultInstance();
            });
  }

  @Override
  public void leader(LeaderRequest request, StreamObserver<LeaderResponse> client) {
    EtcdResponder.of(
        client,
        caller ->
            first(caller, request)
                .thenApply(
                    first -> {
                      if (first.getKvsCount() == 0) {
                        throw new EtcdException(NO_LEADER);
                      }
                      return response(first);
                    }));
  }

  private static LeaderResponse response(RangeResponse first) {
    return LeaderResponse.newBuilder().setHeader(first.getHeader()).setKv(first.getKvs(0)).build();
  }

  /** Reads the key of the leader, which is the oldest of its election. */
  private CompletableFuture<RangeResponse> first(Admission.Granted caller, LeaderRequest request) {
    ByteString prefix = request.getName().concat(ByteString.copyFromUtf8("/"));
    Key end = Key.afterPrefix(prefix.toByteArray());
    RangeRequest.Builder range =
        RangeRequest.newBuilder().setKey(prefix).setSortTarget(SortTarget.CREATE).setLimit(1);
    if (end != null) { // a prefix that ends with a slash has an end
      range.setRangeEnd(EtcdMessages.bytes(end));
    }
    return reads.read(caller, RangePlan.of(range.build()));
  }

  @Override
  public void observe(LeaderRequest request, StreamObserver<LeaderResponse> observer) {
    ServerCallStreamObserver<LeaderResponse> client =
        (ServerCallStreamObserver<LeaderResponse>) observer;
    LeaderStream stream = new LeaderStream(request, client);
    client.setOnCancelHandler(() -> {});
    client.setOnReadyHandler(stream::proceed);
    CallContext.CURRENT
        .get()
        .enter(caller -> stream.next(caller, 0), why -> client.onError(why.asRuntimeException()));
  }

  /**
   * Sends the leader, and again after each change, until the client disconnects. A slow client gets
   * the newest leader when it is ready again. Thread-safe.
   */
  private final class LeaderStream {
    private final LeaderRequest request;
    private final ServerCallStreamObserver<LeaderResponse> client;
    private final Context call = Context.current();
    private final AtomicReference<@Nullable Runnable> waiting = new AtomicReference<>();

    LeaderStream(LeaderRequest request, ServerCallStreamObserver<LeaderResponse> client) {
      this.request = request;
      this.client = client;
    }

    /** Begins a step that no earlier one waits for, since such a chain would grow for ever. */
    void next(Admission.Granted caller, long seen) {
      waiting.set(
          () -> {
            var _ = EtcdResponder.begun(() -> sendLeader(caller, seen)).exceptionally(this::fail);
          });
      proceed();
    }

    void proceed() {
      Runnable step = client.isReady() ? waiting.getAndSet(null) : null;
      if (step != null) {
        step.run();
      }
    }

    private @Nullable Void fail(Throwable error) {
      client.onError(EtcdResponder.statusOf(error).asRuntimeException());
      return null;
    }

    private CompletableFuture<Void> sendLeader(Admission.Granted caller, long seen) {
      return first(caller, request)
          .thenCompose(
              first -> {
                long now =
                    first.getKvsCount() == 0
                        ? 0
                        : ResponseHeaders.fromEtcd(first.getKvs(0).getModRevision());
                if (now != 0 && now != seen) {
                  client.onNext(response(first));
                }
                Key name = EtcdMessages.key(request.getName());
                return EtcdResponder.untilCancelled(
                        call, caller.locks().awaitChange(name, now, Locks.UNLIMITED))
                    .thenAccept(
                        reply -> {
                          if (!client.isCancelled()) {
                            var _ = EtcdLockService.done(reply, NO_LEADER);
                            next(caller, now);
                          }
                        });
              });
    }
  }
}
