package io.raftkv.adapters.raft.lifecycle;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.when;

import io.raftkv.adapters.raft.log.CommittedTerms;
import io.raftkv.adapters.raft.log.FlushMark;
import io.raftkv.adapters.raft.log.LogPosition;
import io.raftkv.adapters.raft.log.LogScan;
import io.raftkv.adapters.raft.log.StoredLog;
import io.raftkv.adapters.raft.member.Incarnation;
import io.raftkv.adapters.raft.member.Member;
import io.raftkv.adapters.raft.message.PeerStatus;
import io.raftkv.adapters.raft.message.PeerStatuses;
import io.raftkv.application.api.admin.Leadership;
import io.raftkv.application.port.Stored;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The damaged log of n1 shows entry 7, and its vote is of term 2. */
final class ReplicaRepairTest {
  private static final UUID CLUSTER = new UUID(1, 2);
  private static final Member MEMBER = Member.create("n1", CLUSTER, Incarnation.initial(CLUSTER));
  private static final List<String> THREE = List.of("n1", "n2", "n3");

  private final Map<String, PeerProbe.Response> responses = new HashMap<>();
  private Stored<FlushMark.Content> mark = mark(9);
  private Stored<Map<String, String>> members =
      new Stored.Valid<>(Map.of("n1", "", "n2", "", "n3", ""));
  private Path log;

  @BeforeEach
  void begin(@TempDir Path group) throws IOException {
    log = Files.createDirectory(group.resolve("current"));
    Files.writeString(log.resolve("log_0-7"), "damaged");
  }

  private static Stored<FlushMark.Content> mark(long index) {
    return new Stored.Valid<>(
        new FlushMark.Content(
            new LogPosition(2, index), LogPosition.NONE, false, CommittedTerms.NONE));
  }

  private static PeerStatus report(
      String name, UUID cluster, long term, long index, List<String> members) {
    return PeerStatuses.of(
        name, cluster, Leadership.FOLLOWER, new LogPosition(term, index), members);
  }

  private void answers(String name, long term, long index) {
    responses.put(name, new PeerProbe.Response(report(name, CLUSTER, term, index, THREE), ""));
  }

  private @Nullable String repair(boolean ofVote) throws IOException {
    PeerProbe probe = mock();
    when(probe.probe(any(), any())).thenReturn(new PeerProbe.Result(responses, List.of()));
    var stored =
        new StoredLog(
            log,
            MEMBER,
            new Stored.Valid<>(2L),
            members,
            mark,
            false,
            new LogScan.Result.Damaged(""),
            null,
            new LogPosition(0, 7));
    return new ReplicaRepair(
            mock(), probe, new StartCheck.Decision.Damaged(stored, "", !ofVote, ofVote))
        .run();
  }

  private void assertRefused(boolean ofVote, String why) throws IOException {
    String reason = String.valueOf(repair(ofVote));
    assertTrue(reason.contains(why), reason);
    assertArrayEquals(new String[] {"log_0-7"}, log.toFile().list());
  }

  private void assertDropped(long required) throws IOException {
    assertNull(repair(false));
    assertArrayEquals(new String[0], log.toFile().list());
    assertEquals(required, StoredLog.read(log, MEMBER, true, -1).acknowledged());
  }

  @Test
  void oneMemberWithAllAcknowledgedEntriesSuffices() throws IOException {
    answers("n2", 2, 8);
    assertRefused(false, "has entry 9 of term 2");
    answers("n2", 2, 20);
    assertDropped(9);
  }

  @Test
  void anEntryWhoseTermIsUnreadableMayBeOfTheLatestTerm() throws IOException {
    mark = mark(3);
    answers("n2", 1, 20);
    assertRefused(false, "has entry 7 of term 2");
  }

  @Test
  void aDamagedMarkNeedsAllMembersAndTheLongestLog() throws IOException {
    mark = new Stored.Damaged<>("");
    answers("n2", 2, 20);
    assertRefused(false, "start n3 first");
    answers("n3", 0, -1);
    assertDropped(20);
  }

  @Test
  void aLostVoteNeedsAllMembersAndKeepsTheLog() throws IOException {
    answers("n2", 2, 1);
    assertRefused(true, "start n3 first");
    answers("n3", 2, 1);
    assertNull(repair(true));
    assertEquals(List.of("term=3", "votedFor=n1"), Files.readAllLines(log.resolve("raft-meta")));
    assertTrue(Files.exists(log.resolve("log_0-7")));
  }

  @Test
  void onlyAMemberThatAcceptsThisNodeCounts() throws IOException {
    for (PeerProbe.Response response :
        List.of(
            new PeerProbe.Response(report("n2", CLUSTER, 2, 20, THREE), "removed"),
            new PeerProbe.Response(report("n4", CLUSTER, 2, 20, THREE), ""),
            new PeerProbe.Response(report("n2", new UUID(0, 0), 2, 20, THREE), ""),
            new PeerProbe.Response(report("n2", CLUSTER, -1, 20, THREE), ""))) {
      responses.put("n2", response);
      assertRefused(false, "no other member answers");
    }
    responses.put("n2", new PeerProbe.Response(report("n2", CLUSTER, 2, 20, List.of("n2")), ""));
    assertRefused(false, "does not count this node");
    members = new Stored.Absent<>();
    assertRefused(false, "no other member is known");
  }
}
