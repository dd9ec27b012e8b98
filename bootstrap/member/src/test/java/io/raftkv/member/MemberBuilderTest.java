package io.raftkv.member;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class MemberBuilderTest {
  private static final Path DATA = Path.of("data");

  private static MemberBuilder builder(String name) {
    return RaftKvMember.builder(name, DATA).members("a=h1:1, b=h2:2");
  }

  private static void assertHas(MemberBuilder builder, String... flags) {
    assertTrue(builder.flags(DATA).containsAll(List.of(flags)), builder.flags(DATA)::toString);
  }

  @Test
  void aVoterHasItsAddressFromTheList() {
    assertHas(
        builder("a"),
        "--raft.raft_addr=h1:1",
        "--raft.initial_cluster=a=h1:1,b=h2:2",
        "--raft.learner=false");
  }

  @Test
  void anotherInstanceIsALearnerAndNeedsItsAddress() {
    assertHas(builder("c").address("h3:3"), "--raft.raft_addr=h3:3", "--raft.learner=true");
    assertThrows(IllegalArgumentException.class, () -> builder("c").flags(DATA));
  }

  @Test
  void onlyAnAddressOpensAPortForClients() {
    assertHas(
        builder("a").setting("server.http-addr", ":80"),
        "--server.enable_http=true",
        "--server.enable_grpc=false");
  }

  @Test
  void anUnsetVariableIsNoToken() {
    assertHas(builder("a").clusterToken("old,new"), "--raft.cluster_token=old,new");
    assertThrows(IllegalArgumentException.class, () -> builder("a").clusterToken(null));
    assertThrows(IllegalArgumentException.class, () -> builder("a").clusterToken(""));
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "h1:1", "a=h1:1,", "a=h1:1,a=h2:2"})
  void aMalformedListIsRefused(String list) {
    assertThrows(IllegalArgumentException.class, () -> builder("a").members(list));
  }

  @ParameterizedTest
  @ValueSource(strings = {"config", "--tls.enabled", "tls.enabled=true"})
  void aFlagIsNoSetting(String name) {
    assertThrows(IllegalArgumentException.class, () -> builder("a").setting(name, "true"));
  }
}
