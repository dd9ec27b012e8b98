package io.raftkv.adapters.grpc.v1;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.StreamObserver;
import io.raftkv.adapters.grpc.fixture.ServedCalls;
import io.raftkv.application.port.auth.RateLimiter;
import io.raftkv.protocol.v1.GetLeaseRequest;
import io.raftkv.protocol.v1.GetLeaseResponse;
import io.raftkv.protocol.v1.GetRequest;
import io.raftkv.protocol.v1.GrantLeaseRequest;
import io.raftkv.protocol.v1.KVGrpc;
import io.raftkv.protocol.v1.KeepAliveRequest;
import io.raftkv.protocol.v1.KeepAliveResponse;
import io.raftkv.protocol.v1.LeaseGrpc;
import io.raftkv.protocol.v1.LeaseStatus;
import io.raftkv.protocol.v1.ListLeasesRequest;
import io.raftkv.protocol.v1.ListLeasesResponse;
import io.raftkv.protocol.v1.PutRequest;
import io.raftkv.protocol.v1.RenewLeaseRequest;
import io.raftkv.protocol.v1.RevokeLeaseRequest;
import io.raftkv.protocol.v1.RevokeLeaseResponse;
import io.raftkv.testkit.access.AccessUseCases;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

final class LeaseServiceTest {
  private ServedCalls served;
  private LeaseGrpc.LeaseBlockingStub client;

  @BeforeEach
  void start() throws IOException {
    served = new ServedCalls();
    client = stub(served.channel);
  }

  @AfterEach
  void stop() {
    served.close();
  }

  private static LeaseGrpc.LeaseBlockingStub stub(Channel channel) {
    return LeaseGrpc.newBlockingStub(channel).withDeadlineAfter(20, TimeUnit.SECONDS);
  }

  private LeaseStatus grant(long millis, long id) {
    return client
        .grant(GrantLeaseRequest.newBuilder().setTtlMillis(millis).setId(id).build())
        .getLease();
  }

  private void put(String key, long lease) {
    var _ =
        KVGrpc.newBlockingStub(served.channel)
            .withDeadlineAfter(20, TimeUnit.SECONDS)
            .put(
                PutRequest.newBuilder()
                    .setKey(ByteString.copyFromUtf8(key))
                    .setLease(lease)
                    .build());
  }

  private static String codes(Executable call) {
    return ServedCalls.codes(assertThrows(StatusRuntimeException.class, call));
  }

  /** The responses of a stream, and its end. */
  private static final class Renewals implements StreamObserver<KeepAliveResponse> {
    private final BlockingQueue<KeepAliveResponse> responses = new LinkedBlockingQueue<>();
    private final CompletableFuture<Status> ended = new CompletableFuture<>();

    KeepAliveResponse next() throws InterruptedException {
      KeepAliveResponse response = responses.poll(20, TimeUnit.SECONDS);
      assertTrue(response != null, "no response came");
      return response;
    }

    Status end() throws Exception {
      return ended.get(20, TimeUnit.SECONDS);
    }

    @Override
    public void onNext(KeepAliveResponse response) {
      responses.add(response);
    }

    @Override
    public void onError(Throwable error) {
      ended.complete(Status.fromThrowable(error));
    }

    @Override
    public void onCompleted() {
      ended.complete(Status.OK);
    }
  }

  private static KeepAliveRequest renewing(Long... ids) {
    return KeepAliveRequest.newBuilder().addAllIds(List.of(ids)).build();
  }

  @Test
  void keysLeaveWithTheirLease() {
    LeaseStatus lease = grant(60_000, 0);
    assertTrue(lease.getId() > 0);
    assertEquals(60_000, lease.getTtlMillis());
    assertEquals(60_000, lease.getRemainingMillis());
    put("a", lease.getId());
    put("b", lease.getId());
    GetLeaseResponse shown =
        client.get(GetLeaseRequest.newBuilder().setId(lease.getId()).setKeyLimit(1).build());
    assertEquals(List.of(ByteString.copyFromUtf8("a")), shown.getKeysList());
    assertTrue(shown.getMore());
    assertTrue(shown.getLease().getRemainingMillis() <= 60_000);
    assertEquals(
        RevokeLeaseResponse.newBuilder().setRevision(3).setDeleted(2).build(),
        client.revoke(RevokeLeaseRequest.newBuilder().setId(lease.getId()).build()));
    assertFalse(
        KVGrpc.newBlockingStub(served.channel)
            .get(GetRequest.newBuilder().setKey(ByteString.copyFromUtf8("a")).build())
            .hasKv());
  }

  @Test
  void wrongRequestsGetClearErrors() {
    assertEquals(7, grant(5_000, 7).getId());
    assertEquals("FAILED_PRECONDITION lease_exists", codes(() -> grant(5_000, 7)));
    assertEquals("INVALID_ARGUMENT invalid_ttl", codes(() -> grant(0, 0)));
    assertEquals("INVALID_ARGUMENT invalid_ttl", codes(() -> grant(-1, 0)));
    assertEquals("NOT_FOUND lease_not_found", codes(() -> put("a", -1)));
    assertEquals("NOT_FOUND lease_not_found", codes(() -> put("a", 8)));
    assertEquals(
        "NOT_FOUND lease_not_found",
        codes(() -> client.renew(RenewLeaseRequest.newBuilder().setId(8).build())));
    assertEquals(
        "NOT_FOUND lease_not_found",
        codes(() -> client.revoke(RevokeLeaseRequest.newBuilder().setId(8).build())));
    assertEquals(
        "INVALID_ARGUMENT invalid_lease",
        codes(() -> client.get(GetLeaseRequest.getDefaultInstance())));
    assertEquals(
        "INVALID_ARGUMENT invalid_limit",
        codes(() -> client.get(GetLeaseRequest.newBuilder().setId(7).setKeyLimit(-1).build())));
    assertEquals(
        "INVALID_ARGUMENT invalid_cursor",
        codes(() -> client.list(ListLeasesRequest.newBuilder().setPageToken("x").build())));
  }

  @Test
  void leasesAreListedInPages() {
    for (long id = 1; id <= 5; id++) {
      var _ = grant(60_000, id);
    }
    List<Long> ids = new ArrayList<>();
    ListLeasesRequest.Builder request = ListLeasesRequest.newBuilder().setPageSize(2);
    int pages = 0;
    do {
      ListLeasesResponse page = client.list(request.build());
      page.getLeasesList().forEach(lease -> ids.add(lease.getId()));
      request.setPageToken(page.getNextPageToken());
      pages++;
    } while (!request.getPageToken().isEmpty());
    assertEquals(List.of(1L, 2L, 3L, 4L, 5L), ids);
    assertEquals(3, pages);
  }

  @Test
  void oneStreamRenewsManyLeasesAndOutlivesThoseThatAreGone() throws Exception {
    var _ = grant(60_000, 1);
    var _ = grant(60_000, 2);
    Renewals renewals = new Renewals();
    StreamObserver<KeepAliveRequest> requests =
        LeaseGrpc.newStub(served.channel).keepAlive(renewals);
    requests.onNext(renewing(1L, 9L, 2L));
    KeepAliveResponse first = renewals.next();
    assertEquals(List.of(1L, 2L), first.getRenewedList().stream().map(LeaseStatus::getId).toList());
    assertEquals(List.of(9L), first.getGoneList());
    var _ = client.revoke(RevokeLeaseRequest.newBuilder().setId(1).build());
    for (long id = 1; id <= 100; id++) {
      requests.onNext(renewing(id));
    }
    assertEquals(List.of(1L), renewals.next().getGoneList());
    assertEquals(2, renewals.next().getRenewed(0).getId());
    for (long id = 3; id <= 100; id++) {
      assertEquals(List.of(id), renewals.next().getGoneList(), "the answers keep the order");
    }
    requests.onCompleted();
    assertEquals(Status.Code.OK, renewals.end().getCode());
  }

  @Test
  void aRequestWithTooManyLeasesEndsTheStream() throws Exception {
    Renewals renewals = new Renewals();
    StreamObserver<KeepAliveRequest> requests =
        LeaseGrpc.newStub(served.channel).keepAlive(renewals);
    KeepAliveRequest.Builder many = KeepAliveRequest.newBuilder();
    for (long id = 1; id <= 1_001; id++) {
      many.addIds(id);
    }
    requests.onNext(many.build());
    assertEquals(Status.Code.INVALID_ARGUMENT, renewals.end().getCode());
  }

  @Test
  void aStoppingServerEndsTheStreams() throws Exception {
    Renewals renewals = new Renewals();
    var requests = LeaseGrpc.newStub(served.channel).keepAlive(renewals);
    requests.onNext(renewing(1L));
    assertEquals(List.of(1L), renewals.next().getGoneList());
    assertTrue(served.endpoint.stop(Duration.ofSeconds(20)), "all calls ended");
    assertEquals(Status.Code.UNAVAILABLE, renewals.end().getCode());
  }

  /**
   * The caller is authorized at each renewal, because a stream may be older than a change of
   * rights.
   */
  @Test
  void aStreamNeedsAValidCredentialAtEachRenewal() throws Exception {
    try (ServedCalls locked = new ServedCalls(true, RateLimiter.NONE, null)) {
      Renewals refused = new Renewals();
      LeaseGrpc.newStub(locked.channel).keepAlive(refused).onNext(renewing(1L));
      assertEquals(Status.Code.UNAUTHENTICATED, refused.end().getCode());
      String token =
          io.raftkv.protocol.v1.AccessGrpc.newBlockingStub(locked.channel)
              .login(
                  io.raftkv.protocol.v1.LoginRequest.newBuilder()
                      .setUsername("admin")
                      .setPassword(AccessUseCases.ADMIN_PASSWORD)
                      .build())
              .getToken();
      Renewals renewals = new Renewals();
      StreamObserver<KeepAliveRequest> requests =
          LeaseGrpc.newStub(
                  ClientInterceptors.intercept(
                      locked.channel, ServedCalls.with("authorization", "Bearer " + token)))
              .keepAlive(renewals);
      requests.onNext(renewing(1L));
      assertEquals(List.of(1L), renewals.next().getGoneList());
      locked.millis.addAndGet(30L * 24 * 3_600_000); // the token expires
      requests.onNext(renewing(1L));
      assertEquals(Status.Code.UNAUTHENTICATED, renewals.end().getCode());
    }
  }

  @Test
  void aLeaseMayHaveANegativeId() {
    assertEquals(-7, grant(60_000, -7).getId());
    put("a", -7);
    assertEquals(-7, client.list(ListLeasesRequest.getDefaultInstance()).getLeases(0).getId());
    assertEquals(1, client.revoke(RevokeLeaseRequest.newBuilder().setId(-7).build()).getDeleted());
  }
}
