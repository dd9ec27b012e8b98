package io.raftkv.adapters.raft.swap;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.adapters.raft.message.PeerMessage;
import io.raftkv.adapters.raft.swap.SwapRule.Step;
import io.raftkv.adapters.raft.swap.SwapStatus.Stage;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class SwapRuleTest {
  private static final long CLUSTER = 7;

  private final Random random = new Random(1);

  private static FormerMember member(int id) {
    return new FormerMember(id, "m" + id, "host:" + id);
  }

  private static SwapStatus status(int id, long term, long index, int voters) {
    return new SwapStatus(
        Stage.UNDECIDED,
        CLUSTER,
        member(id),
        new EtcdPosition(term, index, 5),
        IntStream.rangeClosed(1, voters).mapToObj(SwapRuleTest::member).toList(),
        null,
        SwapStatus.NO_KEY);
  }

  private SwapStatus converted(SwapStatus own) {
    UUID id = new UUID(random.nextLong(), 0);
    return own.with(
        Stage.UNDECIDED, new Seed(id, CLUSTER, own.position(), own.voters(), List.of()));
  }

  private static Step next(SwapStatus own, List<SwapStatus> answers) {
    return SwapRule.next(own, new EtcdPosition(0, 0, 0), answers);
  }

  private static void assertWaits(String why, SwapStatus own, SwapStatus... answers) {
    String reason = assertInstanceOf(Step.Wait.class, next(own, List.of(answers))).reason();
    assertTrue(reason.contains(why), reason);
  }

  /** Members take steps with any part of the answers, and then a majority hears each other. */
  @Test
  void aMajorityAgreesOnASeedWithAllCommittedEntries() {
    for (int run = 0; run < 3_000; run++) {
      int size = 2 + random.nextInt(4);
      List<SwapStatus> all = new ArrayList<>();
      for (int id = 1; id <= size; id++) {
        all.add(status(id, 2 + random.nextInt(2), random.nextInt(3), size));
      }
      EtcdPosition committed =
          all.stream().map(SwapStatus::position).sorted().toList().get((size - 1) / 2);
      for (int left = random.nextInt(12); left > 0; left--) {
        var _ = step(all, random.nextInt(size), _ -> random.nextBoolean(), committed);
      }
      Collections.shuffle(all, random);
      List<SwapStatus> running = all.subList(0, size - random.nextInt((size + 1) / 2));
      Set<Step> last = new HashSet<>();
      for (int round = 0; round < 4; round++) {
        last.clear();
        for (int i = 0; i < running.size(); i++) {
          last.add(step(running, i, _ -> true, committed));
        }
      }
      assertEquals(Set.of(new Step.Start()), last, "run " + run);
      assertEquals(1, running.stream().map(SwapStatus::seed).distinct().count());
    }
  }

  private Step step(
      List<SwapStatus> all, int at, Predicate<SwapStatus> answers, EtcdPosition committed) {
    SwapStatus own = all.get(at);
    Step step = next(own, all.stream().filter(one -> !one.equals(own)).filter(answers).toList());
    switch (step) {
      case Step.Convert _ -> all.set(at, converted(own));
      case Step.Fetch(SwapStatus holder) -> all.set(at, own.with(Stage.UNDECIDED, holder.seed()));
      case Step.Start _ ->
          assertFalse(committed.isAfter(Objects.requireNonNull(own.seed()).position()));
      case Step.Wait _, Step.Join _ -> {}
    }
    return step;
  }

  @Test
  void aLaterTermBeatsALongerLogAndNobodyConvertsWithoutAMajority() {
    assertWaits("missing: m2 at host:2, m3 at host:3", status(1, 3, 5, 3));
    assertEquals(new Step.Convert(), next(status(1, 3, 5, 3), List.of(status(2, 2, 9, 3))));
    assertWaits("m1 has the most advanced log", status(2, 2, 9, 3), status(1, 3, 5, 3));
  }

  @Test
  void onlyTheVotersOfTheMostAdvancedLogCount() {
    assertWaits("too few voters", status(1, 2, 1, 3), status(2, 2, 9, 5));
    assertWaits("too few voters", status(1, 2, 9, 3), status(4, 2, 9, 3));
  }

  /** The member has run etcd again, which may have acknowledged more writes. */
  @Test
  void aSeedBehindTheOwnLogIsNotTaken() {
    SwapStatus outdated = converted(status(2, 2, 5, 3));
    assertEquals(new Step.Convert(), next(status(1, 3, 7, 3), List.of(outdated)));
  }

  @Test
  void aLateMemberJoinsUnlessItWasRestoredOrIsKnown() {
    Seed seed = Objects.requireNonNull(converted(status(2, 2, 5, 3)).seed());
    SwapStatus admitting = status(2, 2, 5, 3).with(Stage.ADMITTING, seed);
    SwapStatus established = status(3, 2, 5, 3).with(Stage.ESTABLISHED, seed);
    SwapStatus late = status(1, 2, 9, 3);
    assertEquals(new Step.Join(seed), next(late, List.of(admitting)));
    assertWaits("has had a leader", late, admitting, established);
    assertWaits("has had a leader", status(1, 1, 3, 3), admitting);
    assertEquals(new Step.Start(), next(late.with(Stage.UNDECIDED, seed), List.of(established)));
  }

  @Test
  void aMemberWithCommittedEntriesBeyondTheSeedDoesNotJoin() {
    SwapStatus first = converted(status(2, 2, 5, 3));
    List<SwapStatus> answers = List.of(first.with(Stage.ADMITTING, first.seed()));
    SwapStatus late = status(1, 3, 9, 3);
    assertInstanceOf(Step.Join.class, SwapRule.next(late, first.position(), answers));
    Step step = SwapRule.next(late, new EtcdPosition(3, 4, 0), answers);
    assertTrue(assertInstanceOf(Step.Wait.class, step).reason().contains("etcd has run since"));
  }

  /** The text is as it was stored. Never change it. */
  @Test
  void storedSeedsAndSentReportsStayReadable() {
    String text = "swap-1;00000000-0000-0001-0000-000000000002;ff;2,9,0;1=m1=host:1;2=m2=host:2";
    Seed seed =
        new Seed(
            new UUID(1, 2), 255, new EtcdPosition(2, 9, 0), List.of(member(1)), List.of(member(2)));
    assertEquals(seed, Seed.parse(text));
    assertEquals(text, seed.text());
    assertNull(Seed.parse("1f,2e"));
    SwapStatus status = status(1, 1, 3, 3).with(Stage.JOINING, seed);
    assertEquals(status, SwapStatus.in(status.message()));
    assertNull(SwapStatus.in(new PeerMessage.Swap(Collections.nCopies(7, "?"))));
  }
}
