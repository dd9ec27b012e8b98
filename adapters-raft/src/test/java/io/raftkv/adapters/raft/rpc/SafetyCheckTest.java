package io.raftkv.adapters.raft.rpc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.ArrayList;
import java.util.List;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.storage.RaftStorageMetadata;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

/** A replica is stopped for each broken rule, and for nothing that a correct replica does. */
final class SafetyCheckTest {
  private final List<String> stops = new ArrayList<>();
  private final SafetyCheck check = new SafetyCheck(stops::add);

  private static RaftStorageMetadata stored(long term, String candidate) {
    return RaftStorageMetadata.valueOf(term, RaftPeerId.valueOf(candidate));
  }

  private void vote(long term, String candidate) {
    check.voted(term, candidate, stored(term, candidate));
  }

  private void assertStops(String action, Executable step) {
    assertThrows(IllegalStateException.class, step);
    assertThrows(IllegalStateException.class, () -> vote(100, "n1"));
    assertThrows(IllegalStateException.class, () -> check.accepted(100, "n1", -1));
    assertEquals(List.of("it has broken a rule of Raft: it " + action), stops);
  }

  @Test
  void aCorrectReplicaGoesOn() {
    check.accepted(2, "n1", check.votedTerm());
    long votedBeforeSlowFlush = check.votedTerm();
    vote(3, "n2");
    vote(3, "n2"); // the request was repeated
    check.accepted(3, "n3", check.votedTerm()); // another candidate has won
    check.accepted(2, "n1", votedBeforeSlowFlush);
    check.accepted(3, "n3", check.votedTerm());
    check.voted(4, "n2", stored(5, "n1")); // its own election has begun since
    assertEquals(List.of(), stops);
    assertEquals(4, check.votedTerm());
  }

  @Test
  void twoVotesInOneTerm() {
    vote(3, "n2");
    assertStops("voted for n3 in term 3 after its vote for n2 in term 3", () -> vote(3, "n3"));
  }

  @Test
  void aVoteInAnEarlierTerm() {
    vote(3, "n2");
    assertStops("voted for n2 in term 2 after its vote for n2 in term 3", () -> vote(2, "n2"));
  }

  @Test
  void aVoteWhoseTermIsNotStored() {
    assertStops(
        "voted for n2 in term 3 without storing the vote",
        () -> check.voted(3, "n2", stored(2, "n2")));
  }

  @Test
  void aVoteWhoseCandidateIsNotStored() {
    assertStops(
        "voted for n2 in term 3 without storing the vote",
        () -> check.voted(3, "n2", stored(3, "n1")));
  }

  @Test
  void anAppendAfterAVoteForALaterTerm() {
    vote(3, "n2");
    assertStops(
        "accepted an append of n1 in term 2 after its vote in term 3",
        () -> check.accepted(2, "n1", check.votedTerm()));
  }

  @Test
  void twoLeadersInOneTerm() {
    check.accepted(2, "n1", -1);
    assertStops("followed both n1 and n2 in term 2", () -> check.accepted(2, "n2", -1));
  }
}
