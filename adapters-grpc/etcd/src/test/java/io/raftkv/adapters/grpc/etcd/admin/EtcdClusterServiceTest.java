package io.raftkv.adapters.grpc.etcd.admin;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.grpc.StatusRuntimeException;
import io.raftkv.adapters.grpc.etcd.EtcdEndpoint;
import io.raftkv.adapters.grpc.etcd.fixture.ServedEtcd;
import io.raftkv.application.api.admin.Cluster;
import io.raftkv.application.api.admin.Registration;
import io.raftkv.protocol.etcd.ClusterGrpc;
import io.raftkv.protocol.etcd.MemberAddRequest;
import io.raftkv.protocol.etcd.MemberListRequest;
import io.raftkv.protocol.etcd.MemberPromoteRequest;
import io.raftkv.protocol.etcd.MemberRemoveRequest;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

final class EtcdClusterServiceTest {
  private final ServedEtcd served = new ServedEtcd();
  private final ClusterGrpc.ClusterBlockingStub cluster =
      ClusterGrpc.newBlockingStub(served.channel);

  EtcdClusterServiceTest() throws IOException {
    served.cluster.members =
        List.of(
            new Cluster.Member(
                Cluster.nodeIdOf("a b"),
                "a:1",
                true,
                "leader",
                null,
                "1",
                0,
                0,
                0,
                null,
                null,
                EtcdEndpoint.advertisement(
                    "a b", "a:2", List.of("http://x:2", "http://y:2"), List.of("https://a:1"))));
    served.cluster.registrations = List.of(new Registration(7, "", true, List.of("https://b:1")));
  }

  @AfterEach
  void stop() {
    served.close();
  }

  private static void assertError(String text, Runnable call) {
    assertEquals(
        "etcdserver: " + text,
        assertThrows(StatusRuntimeException.class, call::run).getStatus().getDescription());
  }

  private void add(String url, boolean learner) {
    assertNotEquals(
        0,
        cluster
            .memberAdd(MemberAddRequest.newBuilder().addPeerURLs(url).setIsLearner(learner).build())
            .getMember()
            .getID());
  }

  private void promote(long id) {
    var _ = cluster.memberPromote(MemberPromoteRequest.newBuilder().setID(id).build());
  }

  @Test
  void listsAndRemovesMembersWhetherOrNotTheyHaveStarted() {
    var members = cluster.memberList(MemberListRequest.getDefaultInstance()).getMembersList();
    assertEquals(
        List.of("a b[https://a:1][http://x:2, http://y:2]false", "[https://b:1][]true"),
        members.stream()
            .map(
                one ->
                    one.getName()
                        + one.getPeerURLsList()
                        + one.getClientURLsList()
                        + one.getIsLearner())
            .toList());
    for (var member : members) {
      assertEquals(
          1,
          cluster
              .memberRemove(MemberRemoveRequest.newBuilder().setID(member.getID()).build())
              .getMembersCount());
    }
    assertEquals(
        List.of("remove " + Cluster.nodeIdOf("a b"), "unregister 7"),
        List.copyOf(served.cluster.requests));
  }

  @Test
  void refusesWithTheErrorsOfEtcd() {
    assertError("given member URLs are invalid", () -> add("c:1", false));
    assertError("Peer URLs already exists", () -> add("https://b:1", true));
    assertError("too many learner members in cluster", () -> add("https://c:1", true));
    assertError("member not found", () -> promote(8));
    assertError("can only promote a learner member which is in sync with leader", () -> promote(7));
    assertError(
        "can only promote a learner member",
        () -> promote(served.cluster.numberOf(Cluster.nodeIdOf("a b"))));
    add("https://c:1", false);
    assertEquals(List.of("register [https://c:1]"), List.copyOf(served.cluster.requests));
  }

  private static Cluster.Member voter(String id, String state) {
    return new Cluster.Member(
        id, id + ":1", true, state, null, null, 0, 0, 0, null, null, Map.of());
  }

  private void remove(String id) {
    var _ =
        cluster.memberRemove(
            MemberRemoveRequest.newBuilder().setID(served.cluster.numberOf(id)).build());
  }

  @Test
  void whileOneOfThreeIsDownOnlyItsRemovalIsAllowed() {
    served.cluster.members =
        List.of(voter("n1", "leader"), voter("n2", "follower"), voter("n3", "unreachable"));
    served.cluster.unsteady = List.of("n1", "n3");
    assertError("unhealthy cluster", () -> add("https://c:1", false));
    assertError("unhealthy cluster", () -> remove("n2"));
    remove("n3");
    served.cluster.unsteady = List.of("n1");
    add("https://c:1", false);
    remove("n2");
    assertEquals(
        List.of("remove n3", "register [https://c:1]", "remove n2"),
        List.copyOf(served.cluster.requests));
  }
}
