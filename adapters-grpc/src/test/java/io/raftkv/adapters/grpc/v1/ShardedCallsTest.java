package io.raftkv.adapters.grpc.v1;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.google.protobuf.ByteString;
import io.grpc.StatusRuntimeException;
import io.raftkv.adapters.grpc.call.CallException;
import io.raftkv.adapters.grpc.fixture.ServedCalls;
import io.raftkv.application.api.Caller;
import io.raftkv.application.api.Deadlines;
import io.raftkv.application.api.Origin;
import io.raftkv.application.api.admin.Cluster;
import io.raftkv.application.api.admin.Shards;
import io.raftkv.application.api.auth.AccountReply;
import io.raftkv.application.api.auth.Accounts;
import io.raftkv.application.api.auth.AuthReply;
import io.raftkv.application.api.auth.Credentials;
import io.raftkv.application.api.auth.Sessions;
import io.raftkv.application.api.watch.ResumeToken;
import io.raftkv.application.api.watch.WatchSignal;
import io.raftkv.application.port.auth.RateLimiter;
import io.raftkv.application.syntax.ResumeTokens;
import io.raftkv.domain.access.Role;
import io.raftkv.domain.access.Scope;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.key.Value;
import io.raftkv.domain.mvcc.Changes;
import io.raftkv.domain.mvcc.KeyChange;
import io.raftkv.domain.mvcc.VersionedValue;
import io.raftkv.domain.shard.Shard;
import io.raftkv.protocol.v1.GetRoutesRequest;
import io.raftkv.protocol.v1.GetRoutesResponse;
import io.raftkv.protocol.v1.KVGrpc;
import io.raftkv.protocol.v1.WatchRequest;
import io.raftkv.testkit.access.AccessUseCases;
import java.io.IOException;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The routes and the watches of a store with shards. */
final class ShardedCallsTest {
  private static final ResumeToken TOKEN =
      new ResumeToken(
          List.of(new ResumeToken.ShardPosition(0, 9, 0), new ResumeToken.ShardPosition(1, 4, 0)),
          List.of());

  private final ServedCalls served = new ServedCalls(true, RateLimiter.NONE, null);

  ShardedCallsTest() throws IOException {
    served.cluster.members =
        List.of(member("n1", null), member("n2", null), member("n3", "unreachable"));
    served.shards.views =
        List.of(
            shard(1, "t/m", "x", "n3", Shard.Stage.SERVING),
            shard(2, "a", "t/m", "n2", Shard.Stage.SERVING),
            shard(3, "y", "z", "n1", Shard.Stage.ENDED));
    served.endpoint.tick();
  }

  @AfterEach
  void stop() {
    served.close();
  }

  private static Cluster.Member member(String id, @Nullable String obstacle) {
    return new Cluster.Member(
        id,
        id + ":7000",
        true,
        "follower",
        null,
        null,
        0,
        0,
        0,
        obstacle,
        null,
        Map.of("grpc", id + ":9090"));
  }

  private static Shards.View shard(
      long id, String from, String to, String leader, Shard.Stage stage) {
    return new Shards.View(
        id,
        new KeyRange(Key.of(from), true, Key.of(to), false),
        stage,
        0,
        0,
        0,
        0,
        leader,
        List.of("n1", "n2", "n3"),
        Shards.Detail.NONE);
  }

  private KVGrpc.KVBlockingStub user(String name, Scope scope) {
    AccessUseCases access = served.live.access();
    Origin origin = Origin.of("127.0.0.1", true, "test");
    AuthReply admin =
        access.access().authenticate(new Credentials.ApiKey(AccessUseCases.ADMIN_KEY), origin);
    var _ =
        access
            .accounts()
            .addUser(
                (Caller.Known) ((AuthReply.Admitted) admin).caller(),
                new Accounts.NewUser(name, "a-long-password", Role.READ, scope))
            .join();
    var session =
        (AccountReply.Done<Sessions.Session>)
            access.sessions().login(origin, name, "a-long-password").join();
    return by("authorization", "Bearer " + session.value().token());
  }

  private KVGrpc.KVBlockingStub by(String name, String value) {
    return KVGrpc.newBlockingStub(served.channel).withInterceptors(ServedCalls.with(name, value));
  }

  private KVGrpc.KVBlockingStub admin() {
    return by("x-api-key", AccessUseCases.ADMIN_KEY);
  }

  private static List<String> routes(KVGrpc.KVBlockingStub caller) {
    GetRoutesResponse table = caller.getRoutes(GetRoutesRequest.getDefaultInstance());
    return table.getRoutesList().stream()
        .map(
            route ->
                route.getStart().toStringUtf8()
                    + ".."
                    + route.getEnd().toStringUtf8()
                    + route.getNodesList().stream()
                        .map(at -> table.getNodes(at).getAddress())
                        .toList())
        .toList();
  }

  @Test
  void routesNameTheLeaderFirstAndOnlyTheCallersKeys() {
    assertEquals(List.of("a..t/m[n2:9090, n1:9090]", "t/m..x[n1:9090, n2:9090]"), routes(admin()));
    assertEquals(
        List.of("b..c[n2:9090, n1:9090]"), routes(user("scoped", Scope.of(List.of(Key.of("b"))))));
    List<String> rooted = routes(user("rooted", Scope.rootedAt(Key.of("t/"))));
    assertEquals(List.of("..m[n2:9090, n1:9090]", "m..[n1:9090, n2:9090]"), rooted);
    assertThrows(
        StatusRuntimeException.class, () -> routes(KVGrpc.newBlockingStub(served.channel)));
  }

  @Test
  void aNodeThatHasNotCaughtUpNamesNoKeys() throws IOException {
    try (ServedCalls restarted = new ServedCalls()) {
      restarted.hasCaughtUp = false;
      restarted.shards.views = served.shards.views;
      restarted.endpoint.tick();
      assertEquals(List.of(), routes(KVGrpc.newBlockingStub(restarted.channel)));
    }
  }

  @Test
  void knownRoutesAreNotSentAgain() {
    long version = admin().getRoutes(GetRoutesRequest.getDefaultInstance()).getVersion();
    GetRoutesRequest again = GetRoutesRequest.newBuilder().setKnownVersion(version).build();
    assertEquals(
        GetRoutesResponse.newBuilder().setVersion(version).build(), admin().getRoutes(again));
    served.cluster.members = List.of(member("n1", null));
    assertEquals(1, admin().getRoutes(again).getNodesCount());
  }

  private static WatchRequest.Builder allKeys() {
    WatchRequest.Builder request = WatchRequest.newBuilder();
    request.getRangeBuilder().setPrefix(ByteString.EMPTY);
    return request;
  }

  private String refusal(WatchRequest.Builder request) {
    return ServedCalls.codes(
        assertThrows(StatusRuntimeException.class, () -> admin().watch(request.build()).next()));
  }

  @Test
  void aTokenThatDoesNotFitIsRefused() {
    WatchRequest.Builder request = allKeys().setResumeToken(ResumeTokens.text(TOKEN, KeyRange.ALL));
    assertEquals("OUT_OF_RANGE compacted", refusal(request), "this server has one group");
    assertEquals("INVALID_ARGUMENT invalid_request", refusal(request.clone().setInitial(true)));
    assertEquals("INVALID_ARGUMENT invalid_revision", refusal(request.setResumeToken("w1AAAA")));
  }

  /** Returns the tokens of the responses to changes whose revisions go back. */
  private static List<String> tokens(WatchRequest.Builder request) {
    WatchMessages messages =
        new WatchMessages(new KvMessages(100, new Deadlines(InstantSource.system())));
    WatchResponses responses =
        new WatchResponses(messages, request.build(), messages.query(request.build()));
    List<KeyChange> one =
        List.of(
            new KeyChange(
                KeyChange.Kind.PUT,
                Key.of("a"),
                VersionedValue.copy(Value.of("v"), 1, 1, 1, 0, 0),
                false,
                null));
    List<String> tokens = new ArrayList<>();
    for (WatchSignal signal :
        List.of(
            new WatchSignal.Opened(3),
            new WatchSignal.Initial(3, List.of(), true),
            new WatchSignal.Changed(new Changes(9, 1, 1, 1, one), one),
            new WatchSignal.Changed(new Changes(4, 1, 1, 1, one), one))) {
      responses.send(signal, TOKEN, response -> tokens.add(response.getResumeToken()));
    }
    return tokens;
  }

  @Test
  void revisionsGoBackOnlyForClientsThatKnowShards() {
    WatchRequest.Builder request = allKeys().setInitial(true);
    assertEquals(
        "compacted", assertThrows(CallException.class, () -> tokens(request)).problem().code());
    String text = ResumeTokens.text(TOKEN, KeyRange.ALL);
    assertEquals(List.of("", text, text, text), tokens(request.setAcrossShards(true)));
  }
}
