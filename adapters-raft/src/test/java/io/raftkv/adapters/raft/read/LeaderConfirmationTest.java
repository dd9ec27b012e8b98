package io.raftkv.adapters.raft.read;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.adapters.raft.replica.Members;
import io.raftkv.adapters.raft.replica.ReplicaInfo;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Tests the read index with voters that answer when the test tells them to. */
final class LeaderConfirmationTest {
  private static final Map<String, String> THREE = Map.of("n1", "a1", "n2", "a2", "n3", "a3");

  private final Scripted voters = new Scripted();
  private final LeaderConfirmation confirmation = new LeaderConfirmation("n1", voters);

  private static final class Scripted implements LeaderConfirmation.Voters {
    private Members members = new Members(THREE, Map.of(), 0);
    private long term = 5;
    private long committed = 100;
    private boolean ready = true;
    private final List<Asked> asked = new ArrayList<>();
    private final List<Runnable> later = new ArrayList<>();

    private record Asked(String address, CompletableFuture<Long> respond) {}

    @Override
    public @Nullable ReplicaInfo info() {
      return new ReplicaInfo(
          true, ready, "leader", "n1", term, committed, committed, term, 0, members);
    }

    @Override
    public long term() {
      return term;
    }

    @Override
    public CompletableFuture<Long> termAt(String address) {
      Asked request = new Asked(address, new CompletableFuture<>());
      asked.add(request);
      return request.respond();
    }

    @Override
    public void runLater(Runnable task) {
      later.add(task);
    }

    /** Runs the tasks that wait for the time of a prompt response. */
    void pass() {
      List<Runnable> due = List.copyOf(later);
      later.clear();
      due.forEach(Runnable::run);
    }

    /** Answers all requests, even those that follow. The silent voter gives no term. */
    void respondToAll(String silent) {
      for (int i = 0; i < asked.size(); i++) {
        asked.get(i).respond().complete(asked.get(i).address().equals(silent) ? -1 : term);
      }
    }

    /** Answers the first open request to the address. */
    void respond(String address, long answeredTerm) {
      for (Asked request : asked) {
        if (request.address().equals(address) && !request.respond().isDone()) {
          request.respond().complete(answeredTerm);
          return;
        }
      }
      throw new AssertionError(address + " was not asked");
    }
  }

  @Test
  void quorumWithTheSameTermConfirmsTheLeader() {
    CompletableFuture<OptionalLong> index = confirmation.confirm();
    assertFalse(index.isDone(), "only the leader has confirmed the term");
    voters.respond("a2", 5);
    assertEquals(OptionalLong.of(100), index.join());
  }

  @Test
  void returnsTheCommitIndexFromTheTimeOfTheRequest() {
    CompletableFuture<OptionalLong> index = confirmation.confirm();
    voters.committed = 200;
    voters.respond("a2", 5);
    assertEquals(OptionalLong.of(100), index.join());
  }

  @Test
  void laterRequestsShareTheNextRound() {
    CompletableFuture<OptionalLong> first = confirmation.confirm();
    voters.committed = 150;
    CompletableFuture<OptionalLong> second = confirmation.confirm();
    CompletableFuture<OptionalLong> third = confirmation.confirm();
    voters.respond("a2", 5);
    assertEquals(OptionalLong.of(100), first.join());
    assertFalse(second.isDone(), "an answer sent before the question proves nothing");
    assertEquals(2, voters.asked.size(), "one round serves both questions");
    voters.respond("a2", 5);
    assertEquals(OptionalLong.of(150), second.join());
    assertEquals(OptionalLong.of(150), third.join());
  }

  @Test
  void voterInALaterTermEndsTheRound() {
    CompletableFuture<OptionalLong> index = confirmation.confirm();
    voters.respond("a2", 6);
    assertEquals(OptionalLong.empty(), index.join());
  }

  @Test
  void silentVotersConfirmNothing() {
    CompletableFuture<OptionalLong> index = confirmation.confirm();
    voters.respond("a2", -1);
    assertFalse(index.isDone());
    voters.respond("a3", -1);
    assertEquals(OptionalLong.empty(), index.join());
  }

  @Test
  void leaderWhoseTermHasChangedGivesNoIndex() {
    CompletableFuture<OptionalLong> index = confirmation.confirm();
    voters.term = 6;
    voters.respond("a2", 5);
    assertEquals(OptionalLong.empty(), index.join());
  }

  @Test
  void leaderThatIsNotReadyGivesNoIndex() {
    voters.ready = false;
    assertEquals(OptionalLong.empty(), confirmation.confirm().join());
    assertEquals(OptionalLong.empty(), confirmation.confirm("n2", 5).join());
    assertEquals(List.of(), voters.asked);
  }

  @Test
  void changeOfMembersNeedsAQuorumOfBothSets() {
    voters.members = new Members(THREE, Map.of("n1", "a1", "n4", "a4", "n5", "a5"), 7);
    CompletableFuture<OptionalLong> index = confirmation.confirm();
    voters.pass();
    voters.respond("a2", 5);
    voters.respond("a3", 5);
    assertFalse(index.isDone(), "of n1, n4 and n5 only n1 has confirmed the term");
    voters.respond("a5", 5);
    assertEquals(OptionalLong.of(100), index.join());
  }

  private static Map<String, String> members(int first, int last) {
    return IntStream.rangeClosed(first, last)
        .boxed()
        .collect(Collectors.toMap(i -> "n" + i, i -> "a" + i));
  }

  /** Every round ends, whoever joins, leaves or is silent, so no later read waits for long. */
  @Test
  void roundEndsOnceAllVotersHaveAnswered() {
    for (int before = 1; before <= 5; before++) {
      for (int after = Math.max(1, before - 1); after <= before + 1; after++) {
        for (int silent = 0; silent <= Math.max(before, after); silent++) {
          Map<String, String> old = before == after ? Map.of() : members(1, before);
          voters.members = new Members(members(1, after), old, 7);
          CompletableFuture<OptionalLong> index = confirmation.confirm();
          voters.pass();
          voters.respondToAll(silent < 2 ? "" : "a" + silent);
          String change = before + " to " + after + ", without n" + silent;
          assertTrue(index.isDone(), change);
          assertTrue(silent > 1 || index.join().isPresent(), change);
        }
      }
    }
  }

  @Test
  void roundWithoutAnswersTimesOut() {
    LeaderConfirmation brief = new LeaderConfirmation("n1", voters, Duration.ofMillis(1));
    assertEquals(OptionalLong.empty(), brief.confirm().join());
    voters.asked.clear();
    CompletableFuture<OptionalLong> next = confirmation.confirm();
    voters.respond("a2", 5);
    assertEquals(OptionalLong.of(100), next.join());
  }

  @Test
  void senderCountsTowardsTheQuorum() {
    assertEquals(OptionalLong.of(100), confirmation.confirm("n2", 5).join());
    assertEquals(List.of(), voters.asked, "two of three have confirmed the term");
  }

  @Test
  void senderOfAnotherTermOrWithoutAVoteDoesNotCount() {
    CompletableFuture<OptionalLong> older = confirmation.confirm("n2", 4);
    assertFalse(older.isDone());
    voters.respond("a2", 5);
    assertEquals(OptionalLong.of(100), older.join());
    CompletableFuture<OptionalLong> nonVoter = confirmation.confirm("n9", 5);
    assertFalse(nonVoter.isDone());
    voters.respond("a2", 5);
    assertEquals(OptionalLong.of(100), nonVoter.join());
  }

  @Test
  void silentVoterIsNotAskedFirstNextTime() {
    CompletableFuture<OptionalLong> index = confirmation.confirm();
    voters.pass();
    voters.respond("a3", 5);
    assertEquals(OptionalLong.of(100), index.join());
    voters.respond("a2", -1); // its deadline has passed
    voters.asked.clear();
    var _ = confirmation.confirm();
    assertEquals(List.of("a3"), addresses());
  }

  @Test
  void asksOnlyAsManyVotersAsNeededUntilOneIsLate() {
    CompletableFuture<OptionalLong> index = confirmation.confirm();
    assertEquals(List.of("a2"), addresses());
    voters.pass();
    assertEquals(List.of("a2", "a3"), addresses());
    voters.respond("a3", 5);
    assertEquals(OptionalLong.of(100), index.join());
    CompletableFuture<OptionalLong> next = confirmation.confirm();
    assertEquals(
        List.of("a2", "a3", "a3"), addresses(), "the voter that answered last is asked first");
    voters.respond("a3", 5);
    assertEquals(OptionalLong.of(100), next.join());
  }

  private List<String> addresses() {
    return voters.asked.stream().map(Scripted.Asked::address).toList();
  }

  @Test
  void singleNodeConfirmsItself() {
    voters.members = new Members(Map.of("n1", "a1"), Map.of(), 0);
    assertEquals(OptionalLong.of(100), confirmation.confirm().join());
    assertEquals(OptionalLong.of(100), confirmation.confirm().join());
  }

  @Test
  void roundsShareOneTimer() {
    var _ = confirmation.confirm();
    voters.respond("a2", 5);
    var _ = confirmation.confirm();
    assertEquals(1, voters.later.size());

    voters.pass();
    assertEquals(List.of("a2", "a2"), addresses());
    voters.pass();
    assertEquals(List.of("a2", "a2", "a3"), addresses());
    assertEquals(List.of(), voters.later);
  }
}
