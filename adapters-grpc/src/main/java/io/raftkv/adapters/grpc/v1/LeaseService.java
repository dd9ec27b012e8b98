package io.raftkv.adapters.grpc.v1;

import io.grpc.stub.StreamObserver;
import io.raftkv.adapters.grpc.call.AuthInterceptor;
import io.raftkv.adapters.grpc.call.CallException;
import io.raftkv.adapters.grpc.call.Fields;
import io.raftkv.adapters.grpc.call.UnaryResponder;
import io.raftkv.application.admission.StatusFilter;
import io.raftkv.application.api.WriteReply;
import io.raftkv.application.api.kv.LeaseReply;
import io.raftkv.application.api.kv.Leases;
import io.raftkv.application.problem.Problems;
import io.raftkv.domain.command.Outcome;
import io.raftkv.protocol.v1.GetLeaseRequest;
import io.raftkv.protocol.v1.GetLeaseResponse;
import io.raftkv.protocol.v1.GrantLeaseRequest;
import io.raftkv.protocol.v1.GrantLeaseResponse;
import io.raftkv.protocol.v1.KeepAliveRequest;
import io.raftkv.protocol.v1.KeepAliveResponse;
import io.raftkv.protocol.v1.LeaseGrpc;
import io.raftkv.protocol.v1.LeaseStatus;
import io.raftkv.protocol.v1.ListLeasesRequest;
import io.raftkv.protocol.v1.ListLeasesResponse;
import io.raftkv.protocol.v1.RenewLeaseRequest;
import io.raftkv.protocol.v1.RenewLeaseResponse;
import io.raftkv.protocol.v1.RevokeLeaseRequest;
import io.raftkv.protocol.v1.RevokeLeaseResponse;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** The service {@code Lease} of {@code raftkv.v1}. Thread-safe. */
public final class LeaseService extends LeaseGrpc.LeaseImplBase {
  private static final int KEYS_MAX = 10_000;
  private static final int PAGE_SIZE_DEFAULT = 100;
  private static final int PAGE_SIZE_MAX = 1_000;

  private static Leases leases() {
    return AuthInterceptor.ADMISSION.get().store().leases();
  }

  private static <T> T done(LeaseReply<T> reply) {
    return switch (reply) {
      case LeaseReply.Done<T>(T result) -> result;
      case LeaseReply.Failed<T>(WriteReply why) -> throw new CallException(Problems.of(why));
    };
  }

  /** Returns whether the request failed because the lease does not exist. */
  static boolean isGone(WriteReply why) {
    return why instanceof WriteReply.Applied(Outcome.LeaseNotFound _);
  }

  static LeaseStatus status(Leases.Held lease) {
    return LeaseStatus.newBuilder()
        .setId(lease.id())
        .setTtlMillis(lease.timeToLive().toMillis())
        .setRemainingMillis(lease.remaining().toMillis())
        .build();
  }

  private static long id(long id) {
    if (id == 0) {
      throw CallException.invalid("invalid_lease", "the id of a lease is never 0");
    }
    return id;
  }

  @Override
  public void grant(GrantLeaseRequest request, StreamObserver<GrantLeaseResponse> client) {
    UnaryResponder.handle(
        client,
        responder -> {
          Duration timeToLive = Fields.timeToLive(Duration.ofMillis(request.getTtlMillis()));
          if (timeToLive == null) {
            throw CallException.invalid("invalid_ttl", "a lease needs a positive ttl_millis");
          }
          responder.respond(
              leases().grant(timeToLive, request.getId()),
              reply -> GrantLeaseResponse.newBuilder().setLease(status(done(reply))).build());
        });
  }

  @Override
  public StreamObserver<KeepAliveRequest> keepAlive(StreamObserver<KeepAliveResponse> client) {
    return KeepAliveStream.open(AuthInterceptor.ADMISSION.get(), client);
  }

  @Override
  public void renew(RenewLeaseRequest request, StreamObserver<RenewLeaseResponse> client) {
    UnaryResponder.call(
        client,
        () -> leases().renew(id(request.getId())),
        reply -> RenewLeaseResponse.newBuilder().setLease(status(done(reply))).build());
  }

  @Override
  public void revoke(RevokeLeaseRequest request, StreamObserver<RevokeLeaseResponse> client) {
    StatusFilter filter = AuthInterceptor.ADMISSION.get().statusFilter();
    UnaryResponder.call(
        client,
        () -> leases().revoke(id(request.getId())),
        reply -> {
          Leases.Ended ended = done(reply);
          return RevokeLeaseResponse.newBuilder()
              .setRevision(filter.revisionOfFirstGroup(ended.revision()))
              .setDeleted(ended.keys())
              .build();
        });
  }

  @Override
  public void get(GetLeaseRequest request, StreamObserver<GetLeaseResponse> client) {
    UnaryResponder.handle(
        client,
        responder -> {
          int keys = request.getKeyLimit();
          if (keys < 0 || keys > KEYS_MAX) {
            throw CallException.invalid("invalid_limit", "key_limit is at most " + KEYS_MAX);
          }
          responder.respond(
              leases().show(id(request.getId()), keys),
              reply -> {
                Leases.LeaseDetails shown = done(reply);
                GetLeaseResponse.Builder response =
                    GetLeaseResponse.newBuilder()
                        .setLease(status(shown.lease()))
                        .setMore(shown.hasMoreKeys());
                shown.keys().forEach(key -> response.addKeys(Fields.bytes(key)));
                return response.build();
              });
        });
  }

  @Override
  public void list(ListLeasesRequest request, StreamObserver<ListLeasesResponse> client) {
    UnaryResponder.handle(
        client,
        responder -> {
          int size = request.getPageSize();
          int limit = size == 0 ? PAGE_SIZE_DEFAULT : Math.clamp(size, 1, PAGE_SIZE_MAX);
          responder.respond(
              page(leases(), position(request.getPageToken()), limit), LeaseService::response);
        });
  }

  private static long position(String token) {
    try {
      return token.isEmpty() ? 0 : Long.parseLong(token);
    } catch (NumberFormatException _) {
      throw CallException.invalid(
          "invalid_cursor", "page_token is not from an earlier page; begin without one");
    }
  }

  /** Returns a page. It is read again if all of its leases have ended meanwhile. */
  private static CompletableFuture<LeaseReply<Leases.Page>> page(
      Leases leases, long after, int limit) {
    return leases
        .list(after, limit)
        .thenCompose(
            reply ->
                reply instanceof LeaseReply.Done<Leases.Page>(Leases.Page page)
                        && page.leases().isEmpty()
                        && page.hasMore()
                    ? page(leases, after, limit)
                    : CompletableFuture.completedFuture(reply));
  }

  private static ListLeasesResponse response(LeaseReply<Leases.Page> reply) {
    Leases.Page page = done(reply);
    ListLeasesResponse.Builder response = ListLeasesResponse.newBuilder();
    page.leases().forEach(lease -> response.addLeases(status(lease)));
    if (page.hasMore()) {
      response.setNextPageToken(Long.toString(page.leases().getLast().id()));
    }
    return response.build();
  }
}
