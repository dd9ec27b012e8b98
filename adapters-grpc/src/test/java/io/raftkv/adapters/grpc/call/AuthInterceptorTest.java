package io.raftkv.adapters.grpc.call;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthCheckResponse;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.reflection.v1.ServerReflectionGrpc;
import io.grpc.reflection.v1.ServerReflectionRequest;
import io.grpc.reflection.v1.ServerReflectionResponse;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.StreamObserver;
import io.raftkv.adapters.grpc.fixture.ServedCalls;
import io.raftkv.application.api.Caller;
import io.raftkv.application.api.Origin;
import io.raftkv.application.api.admin.NodeStatus;
import io.raftkv.application.api.auth.AccountReply;
import io.raftkv.application.api.auth.Accounts;
import io.raftkv.application.api.auth.AuthReply;
import io.raftkv.application.api.auth.Credentials;
import io.raftkv.application.api.auth.Sessions;
import io.raftkv.application.port.auth.RateLimiter;
import io.raftkv.domain.access.Role;
import io.raftkv.domain.access.Scope;
import io.raftkv.domain.access.User;
import io.raftkv.domain.command.Precondition;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.Value;
import io.raftkv.protocol.kvstore.GetRequest;
import io.raftkv.protocol.kvstore.KVStoreGrpc;
import io.raftkv.protocol.kvstore.ListRequest;
import io.raftkv.protocol.kvstore.PutRequest;
import io.raftkv.protocol.v1.ClusterGrpc;
import io.raftkv.protocol.v1.KVGrpc;
import io.raftkv.protocol.v1.KeyRange;
import io.raftkv.protocol.v1.LeaseGrpc;
import io.raftkv.protocol.v1.RenewLeaseRequest;
import io.raftkv.protocol.v1.WatchRequest;
import io.raftkv.protocol.v1.WatchResponse;
import io.raftkv.testkit.access.AccessUseCases;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

final class AuthInterceptorTest {
  private final AtomicLong wait = new AtomicLong();
  private final List<String> counted = new ArrayList<>();
  private ServedCalls served;

  @BeforeEach
  void start() throws IOException {
    RateLimiter limiter =
        client -> {
          synchronized (counted) {
            counted.add(client);
          }
          return wait.get();
        };
    served = new ServedCalls(true, limiter, null);
  }

  @AfterEach
  void stop() {
    served.close();
  }

  private Channel by(String name, String value) {
    return ClientInterceptors.intercept(served.channel, ServedCalls.with(name, value));
  }

  private Channel admin() {
    return by("x-api-key", AccessUseCases.ADMIN_KEY);
  }

  private static KVStoreGrpc.KVStoreBlockingStub keys(Channel channel) {
    return KVStoreGrpc.newBlockingStub(channel).withDeadlineAfter(20, TimeUnit.SECONDS);
  }

  private static String get(Channel channel) {
    try {
      keys(channel).get(GetRequest.newBuilder().setKey("a").build());
      return "OK";
    } catch (StatusRuntimeException error) {
      return ServedCalls.codes(error);
    }
  }

  /** Creates a user with this role and scope, and returns a token of the user. */
  private String token(String name, Role role, Scope scope) {
    Accounts accounts = served.live.access().accounts();
    Origin origin = Origin.of("127.0.0.1", true, "test");
    AuthReply admin =
        served
            .live
            .access()
            .access()
            .authenticate(new Credentials.ApiKey(AccessUseCases.ADMIN_KEY), origin);
    Caller.Known known = (Caller.Known) ((AuthReply.Admitted) admin).caller();
    assertTrue(
        accounts
                .addUser(known, new Accounts.NewUser(name, "password-of-" + name, role, scope))
                .join()
            instanceof AccountReply.Done<User>);
    var session = served.live.access().sessions().login(origin, name, "password-of-" + name).join();
    return ((AccountReply.Done<Sessions.Session>) session).value().token();
  }

  private void disable(String name) {
    Origin origin = Origin.of("127.0.0.1", true, "test");
    AuthReply admin =
        served
            .live
            .access()
            .access()
            .authenticate(new Credentials.ApiKey(AccessUseCases.ADMIN_KEY), origin);
    Caller.Known known = (Caller.Known) ((AuthReply.Admitted) admin).caller();
    User user = Objects.requireNonNull(served.live.machine().authState().user(name));
    served.live.access().accounts().setDisabled(known, user.id(), true).join();
  }

  static List<MethodDescriptor<?, ?>> methods() {
    List<MethodDescriptor<?, ?>> methods = new ArrayList<>();
    methods.addAll(KVStoreGrpc.getServiceDescriptor().getMethods());
    methods.addAll(KVGrpc.getServiceDescriptor().getMethods());
    methods.addAll(ClusterGrpc.getServiceDescriptor().getMethods());
    methods.addAll(LeaseGrpc.getServiceDescriptor().getMethods());
    return methods;
  }

  @ParameterizedTest
  @MethodSource("methods")
  void callsWithoutCredentialsAreRefused(MethodDescriptor<?, ?> method) {
    assertNotNull(
        MethodRules.TABLE.action(method.getFullMethodName()), "MethodRules lacks the method");
    assertEquals("UNAUTHENTICATED unauthenticated", call(served.channel, method));
  }

  @ParameterizedTest
  @MethodSource("methods")
  void readersMayOnlyRead(MethodDescriptor<?, ?> method) {
    String token = token("reader", Role.READ, Scope.ALL);
    String ended = call(by("authorization", "Bearer " + token), method);
    boolean reads =
        Objects.requireNonNull(MethodRules.TABLE.action(method.getFullMethodName())).least()
            == Role.READ;
    if (reads) {
      assertTrue(ended.startsWith("OK") || ended.startsWith("INVALID_ARGUMENT"), ended);
    } else {
      assertEquals("PERMISSION_DENIED forbidden", ended);
    }
  }

  /** Calls the method with an empty message, and returns how the call ended. */
  private static <Q, R> String call(Channel channel, MethodDescriptor<Q, R> method) {
    Q request = method.parseRequest(new java.io.ByteArrayInputStream(new byte[0]));
    var options =
        io.grpc.CallOptions.DEFAULT.withDeadlineAfter(
            method.getType() == MethodDescriptor.MethodType.SERVER_STREAMING ? 1 : 20,
            TimeUnit.SECONDS);
    try {
      if (method.getType() == MethodDescriptor.MethodType.SERVER_STREAMING) {
        Iterator<R> responses =
            ClientCalls.blockingServerStreamingCall(channel, method, options, request);
        responses.next();
      } else {
        ClientCalls.blockingUnaryCall(channel, method, options, request);
      }
      return "OK";
    } catch (StatusRuntimeException error) {
      return error.getStatus().getCode() == Status.Code.DEADLINE_EXCEEDED
          ? "OK, still open"
          : ServedCalls.codes(error);
    }
  }

  @Test
  void apiKeyOrTokenIsSentAsMetadata() {
    String token = token("ann", Role.READ, Scope.ALL);
    assertEquals("OK", get(admin()));
    assertEquals("OK", get(by("authorization", "Bearer " + token)));
    assertEquals("OK", get(by("authorization", "bearer " + token)));
    String no = "UNAUTHENTICATED unauthenticated";
    assertEquals(no, get(by("authorization", token)));
    assertEquals(no, get(by("authorization", "Bearer x" + token)));
    assertEquals(no, get(by("x-api-key", "wrong")));
    assertEquals(
        no,
        get(
            ClientInterceptors.intercept(
                admin(), ServedCalls.with("x-api-key", AccessUseCases.ADMIN_KEY))),
        "repeated keys are refused");
    assertEquals(
        no,
        get(
            ClientInterceptors.intercept(
                by("authorization", "Bearer " + token), ServedCalls.with("x-api-key", "wrong"))),
        "the API key takes precedence");
  }

  @Test
  void keysOutsideTheScopeAreRefused() {
    served.live.store().put(Key.of("a/1"), Value.EMPTY, null, Precondition.NONE, null).join();
    served.live.store().put(Key.of("b/1"), Value.EMPTY, null, Precondition.NONE, null).join();
    String token = token("ann", Role.WRITE, Scope.of(List.of(Key.of("a/"))));
    KVStoreGrpc.KVStoreBlockingStub ann = keys(by("authorization", "Bearer " + token));
    ann.put(PutRequest.newBuilder().setKey("a/2").build());
    assertEquals(
        "PERMISSION_DENIED forbidden",
        ServedCalls.codes(
            assertThrows(
                StatusRuntimeException.class,
                () -> ann.put(PutRequest.newBuilder().setKey("b/2").build()))));
    assertEquals(List.of("a/1", "a/2"), ann.list(ListRequest.getDefaultInstance()).getKeysList());
  }

  @Test
  void watchHasOnlyKeysOfTheScopeAndEndsWithTheUser() {
    String token = token("ann", Role.READ, Scope.of(List.of(Key.of("a/"))));
    Iterator<WatchResponse> responses =
        KVGrpc.newBlockingStub(by("authorization", "Bearer " + token))
            .withDeadlineAfter(20, TimeUnit.SECONDS)
            .watch(
                WatchRequest.newBuilder()
                    .setRange(KeyRange.newBuilder().setPrefix(ByteString.EMPTY))
                    .build());
    assertTrue(responses.next().hasOpened());
    served.live.store().put(Key.of("b"), Value.EMPTY, null, Precondition.NONE, null).join();
    served.live.store().put(Key.of("a/"), Value.EMPTY, null, Precondition.NONE, null).join();
    assertEquals("a/", responses.next().getChanges().getEvents(0).getKv().getKey().toStringUtf8());
    disable("ann");
    assertEquals(
        "UNAUTHENTICATED unauthenticated",
        ServedCalls.codes(assertThrows(StatusRuntimeException.class, responses::next)));
  }

  @Test
  void rateLimitReturnsTheTimeToWait() {
    assertEquals("OK", get(admin()));
    wait.set(1_500_000_000L);
    StatusRuntimeException error =
        assertThrows(
            StatusRuntimeException.class,
            () -> keys(admin()).get(GetRequest.newBuilder().setKey("a").build()));
    assertEquals("RESOURCE_EXHAUSTED rate_limited", ServedCalls.codes(error));
    assertEquals("2", ServedCalls.info(error).getMetadataOrThrow("retry_after_seconds"));
    assertEquals("RESOURCE_EXHAUSTED rate_limited", get(served.channel));
    synchronized (counted) {
      assertTrue(counted.getFirst().startsWith("user:"), counted::toString);
      assertEquals("ip:127.0.0.1", counted.getLast());
    }
    assertEquals(ServingStatus.SERVING, health(""));
  }

  private ServingStatus health(String service) {
    return HealthGrpc.newBlockingStub(served.channel)
        .check(HealthCheckRequest.newBuilder().setService(service).build())
        .getStatus();
  }

  @Test
  void healthShowsTheNodeWithoutCredentials() {
    assertEquals(ServingStatus.SERVING, health(""));
    assertEquals(ServingStatus.SERVING, health("raftkv.v1.KV"));
    served.status =
        new NodeStatus(
            "cluster",
            "follower",
            null,
            null,
            new NodeStatus.NotReady("no_leader", "no leader"),
            null);
    served.endpoint.tick();
    assertEquals(ServingStatus.NOT_SERVING, health(""));
    assertEquals(ServingStatus.NOT_SERVING, health("kvstore.KVStore"));
    assertEquals(ServingStatus.SERVING, health("liveness"), "a restart would not help");
    served.status =
        new NodeStatus(
            "cluster",
            "follower",
            null,
            null,
            null,
            new NodeStatus.FatalCondition("log_failed", "restart it"));
    served.endpoint.tick();
    assertEquals(ServingStatus.NOT_SERVING, health("liveness"));
  }

  private Iterator<HealthCheckResponse> watchedHealth(String service) {
    return HealthGrpc.newBlockingStub(served.channel)
        .withDeadlineAfter(20, TimeUnit.SECONDS)
        .watch(HealthCheckRequest.newBuilder().setService(service).build());
  }

  @Test
  void drainEndsReadinessButNotLiveness() throws Exception {
    Iterator<HealthCheckResponse> whole = watchedHealth("");
    Iterator<HealthCheckResponse> liveness = watchedHealth("liveness");
    assertEquals(ServingStatus.SERVING, whole.next().getStatus());
    assertEquals(ServingStatus.SERVING, liveness.next().getStatus());
    served.endpoint.drain();
    assertEquals(ServingStatus.NOT_SERVING, whole.next().getStatus());
    NodeStatus well = served.status;
    served.status =
        new NodeStatus(
            "cluster",
            "follower",
            null,
            null,
            null,
            new NodeStatus.FatalCondition("log_failed", "restart it"));
    served.endpoint.tick();
    assertEquals(ServingStatus.NOT_SERVING, liveness.next().getStatus());
    served.status = well;
    served.endpoint.tick();
    assertEquals(
        ServingStatus.SERVING, liveness.next().getStatus(), "liveness is reported until the end");
    var _ = served.endpoint.stop(Duration.ZERO);
    assertThrows(StatusRuntimeException.class, whole::next, "the server stays unready");
  }

  /** Clients that balance between servers keep such a stream open all the time. */
  @Test
  void stopDoesNotWaitForHealthWatches() throws Exception {
    Iterator<HealthCheckResponse> whole = watchedHealth("");
    assertEquals(ServingStatus.SERVING, whole.next().getStatus());
    served.endpoint.drain();
    assertEquals(ServingStatus.NOT_SERVING, whole.next().getStatus());
    assertTrue(served.endpoint.stop(Duration.ofSeconds(15)), "the stop timed out");
    assertEquals(
        "UNAVAILABLE shutting_down",
        ServedCalls.codes(assertThrows(StatusRuntimeException.class, whole::next)));
  }

  @Test
  void reflectionListsServicesWithoutCredentials() throws Exception {
    BlockingQueue<ServerReflectionResponse> responses = new LinkedBlockingQueue<>();
    StreamObserver<ServerReflectionRequest> asking =
        ServerReflectionGrpc.newStub(served.channel)
            .serverReflectionInfo(
                new StreamObserver<>() {
                  @Override
                  public void onNext(ServerReflectionResponse response) {
                    responses.add(response);
                  }

                  @Override
                  public void onError(Throwable error) {}

                  @Override
                  public void onCompleted() {}
                });
    asking.onNext(ServerReflectionRequest.newBuilder().setListServices("").build());
    ServerReflectionResponse listing = responses.poll(20, TimeUnit.SECONDS);
    assertNotNull(listing);
    assertEquals(
        List.of(
            "grpc.health.v1.Health",
            "grpc.reflection.v1.ServerReflection",
            "grpc.reflection.v1alpha.ServerReflection",
            "kvstore.KVStore",
            "raftkv.v1.Access",
            "raftkv.v1.Cluster",
            "raftkv.v1.KV",
            "raftkv.v1.LeaderElection",
            "raftkv.v1.Lease",
            "raftkv.v1.Lock"),
        listing.getListServicesResponse().getServiceList().stream()
            .map(service -> service.getName())
            .sorted()
            .toList());
    asking.onCompleted();
  }

  @Test
  void onlyRenewalsWithoutValidCredentialsAreLimited() {
    var known = LeaseGrpc.newBlockingStub(admin());
    var unknown = LeaseGrpc.newBlockingStub(served.channel);
    RenewLeaseRequest renewal = RenewLeaseRequest.newBuilder().setId(7).build();
    wait.set(1);
    assertEquals(
        "NOT_FOUND lease_not_found",
        ServedCalls.codes(assertThrows(StatusRuntimeException.class, () -> known.renew(renewal))));
    assertEquals(
        "RESOURCE_EXHAUSTED rate_limited",
        ServedCalls.codes(
            assertThrows(StatusRuntimeException.class, () -> unknown.renew(renewal))));
  }
}
