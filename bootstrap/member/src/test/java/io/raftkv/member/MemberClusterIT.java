package io.raftkv.member;

import static io.raftkv.member.Members.await;
import static io.raftkv.member.Members.ready;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.raftkv.client.Member;
import io.raftkv.client.RaftKvException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Members that form, enter and leave a cluster with nothing but their peers' ports. */
final class MemberClusterIT {
  private static final String KEY = "the-admin-key-of-this-test-and-no-other";
  private static final String TOKEN = "q7VdK2sXb9RwE4nGy6TzHc1MfJ8uLa3P";

  @TempDir Path folder;

  @Test
  void membersStartInTurnHandOverAndReturnWithoutTheirDisks() {
    try (Members members = new Members(folder, "a", "b", "c")) {
      RaftKvMember a = members.start(members.builder("a"));
      assertEquals(MemberHealth.State.NOT_READY, a.health().state());
      assertFalse(a.ready().isDone());
      List<RaftKvMember> all =
          List.of(a, members.start(members.builder("b")), members.start(members.builder("c")));
      all.forEach(Members::ready);
      a.client().put("key", "kept");

      String leader = leaderAt(a).orElseThrow();
      RaftKvMember other = all.stream().filter(one -> !one.name().equals(leader)).findAny().get();
      all.stream().filter(one -> one.name().equals(leader)).forEach(RaftKvMember::close);
      assertNotEquals(leader, leaderAt(other).orElseThrow());

      RaftKvMember back = ready(members.start(members.builder(leader, "new disk")));
      assertEquals("kept", back.client().get("key").orElseThrow().utf8());
      await("all vote", () -> voters(other).equals(List.of("a", "b", "c")));
    }
    assertEquals(
        List.of(),
        Thread.getAllStackTraces().keySet().stream().filter(RaftKvMember.server()::owns).toList());
  }

  private static Optional<String> leaderAt(RaftKvMember member) {
    return member.client().cluster().status().leaderId();
  }

  private static List<String> voters(RaftKvMember member) {
    Stream<Member> all = member.client().cluster().members().stream();
    return all.filter(Member::voter).map(Member::nodeId).sorted().toList();
  }

  @Test
  void aFurtherInstanceWithTheTokenBecomesALearner() {
    try (Members members = new Members(folder, "a")) {
      RaftKvMember a = ready(members.start(secured(members.builder("a"), TOKEN)));
      a.client().put("key", "value");

      RaftKvMember learner =
          ready(members.start(secured(members.builder("b").address(Members.address()), TOKEN)));
      assertEquals("value", learner.client().get("key").orElseThrow().utf8());
      assertEquals(List.of("a"), voters(a));
      try (var stranger = learner.clientBuilder().build()) {
        assertEquals(
            "unauthenticated",
            assertThrows(RaftKvException.class, () -> stranger.get("key")).code());
      }
    }
  }

  private static MemberBuilder secured(MemberBuilder builder, String token) {
    return builder
        .setting("auth.enabled", "true")
        .setting("auth.admin_key", KEY)
        .setting("auth.jwt_secret", "0123456789abcdef".repeat(2))
        .clusterToken(token)
        .client(client -> client.apiKey(KEY));
  }
}
