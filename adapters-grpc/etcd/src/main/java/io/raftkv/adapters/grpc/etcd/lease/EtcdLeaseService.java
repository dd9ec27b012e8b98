package io.raftkv.adapters.grpc.etcd.lease;

import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.raftkv.adapters.grpc.etcd.call.CallContext;
import io.raftkv.adapters.grpc.etcd.call.EtcdErrors;
import io.raftkv.adapters.grpc.etcd.call.EtcdException;
import io.raftkv.adapters.grpc.etcd.call.EtcdMessages;
import io.raftkv.adapters.grpc.etcd.call.EtcdResponder;
import io.raftkv.adapters.grpc.etcd.call.ResponseHeaders;
import io.raftkv.application.admission.Admission;
import io.raftkv.application.api.WriteReply;
import io.raftkv.application.api.kv.LeaseReply;
import io.raftkv.application.api.kv.Leases;
import io.raftkv.domain.command.Outcome;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRanges;
import io.raftkv.protocol.etcd.LeaseGrantRequest;
import io.raftkv.protocol.etcd.LeaseGrantResponse;
import io.raftkv.protocol.etcd.LeaseGrpc;
import io.raftkv.protocol.etcd.LeaseKeepAliveRequest;
import io.raftkv.protocol.etcd.LeaseKeepAliveResponse;
import io.raftkv.protocol.etcd.LeaseLeasesRequest;
import io.raftkv.protocol.etcd.LeaseLeasesResponse;
import io.raftkv.protocol.etcd.LeaseRevokeRequest;
import io.raftkv.protocol.etcd.LeaseRevokeResponse;
import io.raftkv.protocol.etcd.LeaseStatus;
import io.raftkv.protocol.etcd.LeaseTimeToLiveRequest;
import io.raftkv.protocol.etcd.LeaseTimeToLiveResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;

/** etcd's Lease service, on RaftKV's leases. */
public final class EtcdLeaseService extends LeaseGrpc.LeaseImplBase {
  /** The shortest time to live, in seconds. Clients of etcd renew after a third of it. */
  private static final long SECONDS_MIN = 2;

  /** The longest time to live that clients may ask for, in seconds. */
  private static final long SECONDS_MAX = 9_000_000_000L;

  private static final int PAGE = 1_000;

  /** The most renewals of a stream that are read before the client has taken their responses. */
  private static final int UNANSWERED_MAX = 1_024;

  private final ResponseHeaders responseHeaders;

  public EtcdLeaseService(ResponseHeaders responseHeaders) {
    this.responseHeaders = responseHeaders;
  }

  @Override
  public void leaseGrant(LeaseGrantRequest request, StreamObserver<LeaseGrantResponse> client) {
    EtcdResponder.of(
        client,
        responseHeaders.afterCatchUp(
            caller -> {
              if (request.getTTL() > SECONDS_MAX) {
                throw new EtcdException(EtcdErrors.LEASE_TOO_LONG);
              }
              long seconds = Math.max(SECONDS_MIN, request.getTTL());
              return caller
                  .store()
                  .leases()
                  .grant(Duration.ofSeconds(seconds), request.getID())
                  .thenApply(
                      reply -> {
                        Leases.Held lease = done(reply);
                        return LeaseGrantResponse.newBuilder()
                            .setHeader(responseHeaders.now())
                            .setID(lease.id())
                            .setTTL(lease.timeToLive().toSeconds())
                            .build();
                      });
            }));
  }

  private static <T> T done(LeaseReply<T> reply) {
    return switch (reply) {
      case LeaseReply.Done<T>(T result) -> result;
      case LeaseReply.Failed<T>(WriteReply why) -> throw new EtcdException(EtcdErrors.of(why));
    };
  }

  /**
   * Returns the leases if the caller may read all keys of one lease, or of all. Our own APIs leave
   * out the other keys instead.
   *
   * @param id the lease; {@link Leases#ANY_ID} for all
   */
  private static CompletableFuture<Leases> whole(Admission.Granted caller, long id) {
    Leases leases = caller.store().leases();
    KeyRanges readable = caller.rights().readable();
    return readable.isAll()
        ? CompletableFuture.completedFuture(leases)
        : leases
            .hasOnly(id, readable)
            .thenApply(
                reply -> {
                  if (done(reply)) {
                    return leases;
                  }
                  throw new EtcdException(EtcdErrors.DENIED);
                });
  }

  private static boolean isGone(LeaseReply<?> reply) {
    return reply instanceof LeaseReply.Failed<?>(WriteReply.Applied(Outcome.LeaseNotFound _));
  }

  @Override
  public void leaseRevoke(LeaseRevokeRequest request, StreamObserver<LeaseRevokeResponse> client) {
    EtcdResponder.of(
        client,
        responseHeaders.inCallerShard(
            caller -> {
              if (request.getID() == Leases.ANY_ID) {
                throw new EtcdException(EtcdErrors.LEASE_NOT_FOUND);
              }
              return caller
                  .store()
                  .leases()
                  .revoke(request.getID())
                  .thenApply(
                      reply ->
                          LeaseRevokeResponse.newBuilder()
                              .setHeader(responseHeaders.at(done(reply).revision()))
                              .build());
            }));
  }

  @Override
  public StreamObserver<LeaseKeepAliveRequest> leaseKeepAlive(
      StreamObserver<LeaseKeepAliveResponse> client) {
    return new Renewals(
        (ServerCallStreamObserver<LeaseKeepAliveResponse>) client, CallContext.CURRENT.get());
  }

  /** A stream of renewals, which are answered in their order. gRPC calls it on one thread. */
  private final class Renewals implements StreamObserver<LeaseKeepAliveRequest> {
    private final ServerCallStreamObserver<LeaseKeepAliveResponse> client;
    private final CallContext callContext;
    private final AtomicInteger answered =
        new AtomicInteger(); // since the stream last asked for requests
    private CompletableFuture<?> last = CompletableFuture.completedFuture(null);

    Renewals(ServerCallStreamObserver<LeaseKeepAliveResponse> client, CallContext callContext) {
      this.client = client;
      this.callContext = callContext;
      client.setOnCancelHandler(() -> {});
      client.setOnReadyHandler(this::requestMore);
      client.disableAutoRequest();
      client.request(UNANSWERED_MAX);
    }

    private void send(LeaseKeepAliveResponse response) {
      client.onNext(response);
      answered.incrementAndGet();
      requestMore();
    }

    private void requestMore() {
      int count = client.isReady() ? answered.getAndSet(0) : 0;
      if (count > 0) {
        client.request(count);
      }
    }

    @Override
    public void onNext(LeaseKeepAliveRequest request) {
      CompletableFuture<LeaseKeepAliveResponse> response = new CompletableFuture<>();
      callContext.enter(
          caller -> renew(caller, request.getID(), response),
          why -> response.completeExceptionally(new EtcdException(why)));
      last = last.thenCombine(response, (_, made) -> made).thenAccept(this::send);
      var _ =
          last.exceptionally(
              error -> {
                fail(error);
                return null;
              });
    }

    private void renew(
        Admission.Granted caller, long id, CompletableFuture<LeaseKeepAliveResponse> response) {
      long shown = responseHeaders.readYourWrites().last();
      // The lease does not wait for a follower that lags.
      CompletableFuture<LeaseReply<Leases.Held>> renewed = caller.store().leases().renew(id);
      var _ =
          responseHeaders
              .inCallerShard(_ -> renewed.thenCompose(reply -> response(id, reply, shown)))
              .apply(caller)
              .whenComplete(
                  (made, error) -> {
                    if (error == null) {
                      response.complete(made);
                    } else {
                      response.completeExceptionally(error);
                    }
                  });
    }

    private void fail(Throwable error) {
      try {
        client.onError(EtcdResponder.statusOf(error).asRuntimeException());
      } catch (IllegalStateException closed) {
        // An earlier renewal has ended the stream with an error.
      }
    }

    /**
     * Returns the response. With the leader's revision, this node need not catch up.
     *
     * @param shown this node's revision before the renewal; a later one might include the lease's
     *     end
     */
    private CompletableFuture<LeaseKeepAliveResponse> response(
        long id, LeaseReply<Leases.Held> reply, long shown) {
      LeaseKeepAliveResponse.Builder response = LeaseKeepAliveResponse.newBuilder().setID(id);
      if (!isGone(reply)) {
        Leases.Held lease = done(reply);
        response.setTTL(lease.timeToLive().toSeconds());
        if (lease.revision() != Leases.UNKNOWN_REVISION) {
          response.setHeader(responseHeaders.at(Math.max(shown, lease.revision())));
          return CompletableFuture.completedFuture(response.build());
        }
      }
      return responseHeaders
          .whenCurrent()
          .thenApply(_ -> response.setHeader(responseHeaders.now()).build());
    }

    @Override
    public void onError(Throwable cancelled) {
      // The client has gone. Its leases live on until their time has run out.
    }

    @Override
    public void onCompleted() {
      var _ = last.thenRun(client::onCompleted);
    }
  }

  @Override
  public void leaseTimeToLive(
      LeaseTimeToLiveRequest request, StreamObserver<LeaseTimeToLiveResponse> client) {
    EtcdResponder.of(
        client,
        responseHeaders.inCallerShard(
            caller ->
                (request.getKeys() && request.getID() != Leases.ANY_ID
                        ? whole(caller, request.getID())
                        : CompletableFuture.completedFuture(caller.store().leases()))
                    .thenCompose(
                        leases ->
                            leases.show(
                                request.getID(), request.getKeys() ? Integer.MAX_VALUE - 1 : 0))
                    .thenApply(reply -> remaining(request.getID(), reply))));
  }

  private LeaseTimeToLiveResponse remaining(long id, LeaseReply<Leases.LeaseDetails> reply) {
    LeaseTimeToLiveResponse.Builder response =
        LeaseTimeToLiveResponse.newBuilder().setHeader(responseHeaders.now()).setID(id);
    if (isGone(reply)) {
      return response.setTTL(-1).build();
    }
    Leases.LeaseDetails shown = done(reply);
    for (Key key : shown.keys()) {
      response.addKeys(EtcdMessages.bytes(key));
    }
    return response
        .setTTL(shown.lease().remaining().toSeconds())
        .setGrantedTTL(shown.lease().timeToLive().toSeconds())
        .build();
  }

  @Override
  public void leaseLeases(LeaseLeasesRequest request, StreamObserver<LeaseLeasesResponse> client) {
    EtcdResponder.of(
        client,
        responseHeaders.inCallerShard(
            caller ->
                whole(caller, Leases.ANY_ID)
                    .thenCompose(EtcdLeaseService::all)
                    .thenApply(
                        leases -> {
                          LeaseLeasesResponse.Builder response =
                              LeaseLeasesResponse.newBuilder().setHeader(responseHeaders.now());
                          leases.forEach(
                              lease ->
                                  response.addLeases(LeaseStatus.newBuilder().setID(lease.id())));
                          return response.build();
                        })));
  }

  public static CompletableFuture<List<Leases.Held>> all(Leases leases) {
    return addPage(leases, 0, new ArrayList<>());
  }

  private static CompletableFuture<List<Leases.Held>> addPage(
      Leases leases, long after, List<Leases.Held> found) {
    return leases
        .list(after, PAGE)
        .thenCompose(
            reply -> {
              Leases.Page page = done(reply);
              found.addAll(page.leases());
              return page.hasMore()
                  ? addPage(leases, page.leases().getLast().id(), found)
                  : CompletableFuture.completedFuture(found);
            });
  }
}
