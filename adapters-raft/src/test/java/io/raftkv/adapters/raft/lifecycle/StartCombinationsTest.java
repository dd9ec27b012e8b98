package io.raftkv.adapters.raft.lifecycle;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.adapters.raft.lifecycle.StartCheck.Decision;
import io.raftkv.adapters.raft.log.CommittedTerms;
import io.raftkv.adapters.raft.log.FlushMark;
import io.raftkv.adapters.raft.log.LogPosition;
import io.raftkv.adapters.raft.log.LogScan;
import io.raftkv.adapters.raft.log.StoredLog;
import io.raftkv.adapters.raft.member.Incarnation;
import io.raftkv.adapters.raft.member.LocalIdentity;
import io.raftkv.adapters.raft.member.Member;
import io.raftkv.adapters.raft.member.Release;
import io.raftkv.adapters.raft.options.BatchLimits;
import io.raftkv.adapters.raft.options.RaftOptions;
import io.raftkv.adapters.raft.options.StartMode;
import io.raftkv.application.port.Stored;
import io.raftkv.application.port.log.SnapshotStore;
import io.raftkv.domain.hash.AppliedState;
import io.raftkv.domain.hash.StateDigest;
import io.raftkv.testkit.keys.InvertingCipher;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** The rules that the decision at a start keeps for every combination of a replica's files. */
final class StartCombinationsTest {
  private static final Path LOG = Path.of("raft/group/current");
  private static final Incarnation INITIAL = Incarnation.initial(new UUID(3, 4));
  private static final Map<String, String> ALONE = Map.of("n1", "n1:1");
  private static final Map<String, String> PAIR = Map.of("n1", "n1:1", "n2", "n2:1");
  private static final List<StartMode> MODES =
      List.of(
          new StartMode.CreateAlone(false),
          new StartMode.CreateTogether(PAIR),
          new StartMode.Join(),
          new StartMode.ExistingDataOnly());

  /** The entries of a log, of term 2. The first one is -1 if they are damaged. */
  private record Entries(long first, long last, boolean isTorn) {
    LogScan.Result scan() {
      if (first < 0) {
        return new LogScan.Result.Damaged("damaged");
      }
      return isTorn
          ? new LogScan.Result.Sound(first, last, 2, new LogScan.Torn(LOG, 8))
          : new LogScan.Result.Sound(first, last, 2, null);
    }
  }

  /** One combination, as a number whose digits choose the parts. */
  private static final class Choice {
    int rest;

    <T> T of(List<T> values) {
      T value = values.get(rest % values.size());
      rest /= values.size();
      return value;
    }

    boolean flag() {
      return of(List.of(false, true));
    }

    <T> Stored<T> part(List<T> valid) {
      List<Stored<T>> parts =
          new ArrayList<>(List.of(new Stored.Absent<>(), new Stored.Damaged<>("damaged")));
      valid.forEach(content -> parts.add(new Stored.Valid<>(content)));
      return of(parts);
    }
  }

  private static StartCheck check(StartMode mode) {
    Duration time = Duration.ofSeconds(1);
    return new StartCheck(
        new RaftOptions(
            "", LOG, LOG, InvertingCipher.NONE, mode, time, time, time, 1, BatchLimits.DEFAULT),
        new LocalIdentity("n1", "n1:1", new Release("1", 9), LOG, null));
  }

  private static AppliedState snapshot(long index) {
    return new AppliedState(2, index, 0, 0, 0, new StateDigest(0, 0));
  }

  private static FlushMark.Content mark(long index, boolean copied) {
    return new FlushMark.Content(
        new LogPosition(2, index), LogPosition.NONE, copied, CommittedTerms.NONE);
  }

  private static StoredLog log(Choice choice, Entries entries) {
    Member member =
        Member.create(
            "n1", new UUID(1, 2), choice.flag() ? new Incarnation(new UUID(3, 4), 3) : INITIAL);
    member = choice.flag() ? member : member.withLogCreated();
    member = choice.flag() ? member.withPeer("n2", new Member.Peer(INITIAL, 1, Map.of())) : member;
    return new StoredLog(
        LOG,
        member,
        choice.part(List.of(1L, 2L)),
        choice.part(List.of(ALONE, PAIR)),
        choice.part(List.of(mark(0, false), mark(9, false), mark(9, true))),
        choice.flag(),
        entries.scan(),
        null,
        entries.last() < 0 ? LogPosition.NONE : new LogPosition(2, entries.last()));
  }

  @Test
  void everyCombinationOfAMembersFilesKeepsTheRules() {
    List<StartCheck> checks = MODES.stream().map(StartCombinationsTest::check).toList();
    List<Entries> logs =
        List.of(
            new Entries(0, -1, false),
            new Entries(0, 0, false),
            new Entries(0, 9, false),
            new Entries(0, 8, true),
            new Entries(6, 9, false),
            new Entries(7, 9, true),
            new Entries(-1, -1, false));
    Set<Class<?>> kinds = new HashSet<>();
    for (int number = 0; ; number++) {
      Choice choice = new Choice();
      choice.rest = number;
      Entries entries = choice.of(logs);
      StoredLog log = log(choice, entries);
      long covered = choice.of(List.of(-1L, 5L, 9L));
      List<SnapshotStore.Skipped> skipped =
          choice.flag() ? List.of(new SnapshotStore.Skipped(9, "damaged")) : List.of();
      StartCheck check = choice.of(checks);
      if (choice.rest > 0) {
        break;
      }
      var stored =
          new StoredReplica(log, List.of(), covered < 0 ? null : snapshot(covered), skipped);
      Decision decision = check.decide(stored);
      kinds.add(decision.getClass());
      assertTrue(
          isRight(decision, log, entries, covered, !skipped.isEmpty()),
          () -> stored + " gives " + decision);
    }
    assertEquals(4, kinds.size());
  }

  private static boolean isRight(
      Decision decision, StoredLog log, Entries entries, long covered, boolean hasSkipped) {
    boolean hasEntries = entries.first() >= 0 && entries.first() <= covered + 1;
    boolean hasVote =
        log.vote() instanceof Stored.Valid(Long term) && (term == 2 || entries.last() < 0);
    boolean hasPeers = log.members().equals(new Stored.Valid<>(PAIR));
    long end = Math.max(covered, entries.last());
    long lost =
        switch (log.mark()) {
          case Stored.Absent() -> 0;
          case Stored.Damaged(_) -> Long.MAX_VALUE;
          case Stored.Valid(var mark) -> Math.max(0, mark.flushed().index() - end);
        };
    boolean isCopy = log.mark() instanceof Stored.Valid(var mark) && mark.copied();
    boolean isAlone =
        log.member().peers().isEmpty()
            && !hasPeers
            && (log.members() instanceof Stored.Valid || !log.member().incarnation().wasAdmitted());
    boolean mayResume =
        hasEntries
            && hasVote
            && (!hasSkipped || hasPeers || entries.last() == 9)
            && (!isAlone || lost <= (isCopy ? 0 : 1));
    boolean isBlank =
        log.member().pending()
            && !hasSkipped
            && entries.equals(new Entries(0, -1, false))
            && Stream.of(log.vote(), log.members(), log.mark())
                .allMatch(Stored.Absent.class::isInstance);
    return switch (decision) {
      case Decision.AwaitAdmission _ -> false;
      case Decision.Refused _ -> !mayResume && !isBlank && !hasPeers;
      case Decision.Create create ->
          isBlank && (create.members().isEmpty() || !log.member().incarnation().wasAdmitted());
      case Decision.Damaged damaged ->
          !mayResume
              && !isBlank
              && damaged.hasLostEntries() != hasEntries
              && damaged.hasLostVote() != hasVote;
      case Decision.Resume resume -> {
        boolean isUnknown = isCopy || lost == Long.MAX_VALUE;
        boolean doubtsMembers =
            log.isDropped() || (hasPeers ? end < 0 : !log.member().peers().isEmpty());
        yield mayResume
            && resume.end().index() == end
            && resume.required().index()
                == (isUnknown ? Long.MAX_VALUE : lost > 0 ? end + lost : -1)
            && resume.isDropped() == ((isUnknown || lost > 0) && doubtsMembers)
            && (resume.members().isEmpty()
                || (end < 0 && !resume.isDropped() && !log.member().incarnation().wasAdmitted()));
      }
    };
  }

  @Test
  void aRemovedMemberAndTheFolderOfAnotherNodeAreRefused() {
    Member own = Member.create("n1", new UUID(1, 2), INITIAL);
    for (Member member :
        List.of(own, own.markedRemoved(), Member.create("n2", new UUID(1, 2), INITIAL))) {
      var log =
          new StoredLog(
              LOG,
              member,
              new Stored.Absent<>(),
              new Stored.Absent<>(),
              new Stored.Absent<>(),
              false,
              new LogScan.Result.Sound(0, -1, 0, null),
              null,
              LogPosition.NONE);
      var stored = new StoredReplica(log, List.of(), null, List.of());
      if (member.equals(own)) {
        assertEquals(new Decision.Create(own, PAIR), check(MODES.get(1)).decide(stored));
        assertEquals(
            new Decision.Create(own, Map.of()), check(new StartMode.Join()).decide(stored));
      } else {
        assertInstanceOf(Decision.Refused.class, check(MODES.get(1)).decide(stored));
      }
    }
  }

  private static Decision decideNew(StartMode mode, @Nullable AppliedState snapshot, Path... logs) {
    return check(mode).decide(new StoredReplica(null, List.of(logs), snapshot, List.of()));
  }

  @Test
  void aNodeWithoutAnIdentityStartsOnlyAsItsSettingsSay() {
    MODES.forEach(mode -> assertInstanceOf(Decision.Refused.class, decideNew(mode, null, LOG)));
    assertInstanceOf(Decision.AwaitAdmission.class, decideNew(new StartMode.Join(), null));
    assertEquals(
        ALONE, ((Decision.Create) decideNew(new StartMode.CreateAlone(false), null)).members());
    for (StartMode mode :
        List.of(
            new StartMode.Join(),
            new StartMode.ExistingDataOnly(),
            new StartMode.CreateTogether(Map.of("n2", "n1:1")),
            new StartMode.CreateTogether(Map.of("n1", "n1:2")))) {
      assertInstanceOf(Decision.Refused.class, decideNew(mode, snapshot(5)));
    }
  }

  @Test
  void onlyNodesWithTheSameMembersNameAndDataCreateOneCluster() {
    StartMode pair = new StartMode.CreateTogether(PAIR);
    List<UUID> ids =
        Stream.of(
                decideNew(pair, null),
                decideNew(pair, null),
                decideNew(pair, snapshot(5)),
                decideNew(pair, snapshot(6)),
                decideNew(new StartMode.CreateTogether(ALONE), null),
                decideNew(new StartMode.CreateTogether(PAIR, false, "named"), null))
            .map(decision -> ((Decision.Create) decision).member().clusterId())
            .toList();
    assertEquals(ids.get(0), ids.get(1));
    assertEquals(5, Set.copyOf(ids).size());
  }

  @Test
  void aMemberWithAnEmptyLogLeadsAloneOnlyIfItsSettingsSaySo() {
    var log =
        new StoredLog(
            LOG,
            Member.create("n1", new UUID(1, 2), INITIAL),
            new Stored.Valid<>(0L),
            new Stored.Absent<>(),
            new Stored.Absent<>(),
            false,
            new LogScan.Result.Sound(0, -1, 0, null),
            null,
            LogPosition.NONE);
    var stored = new StoredReplica(log, List.of(), null, List.of());
    assertEquals(
        List.of(ALONE, PAIR, Map.of(), Map.of()),
        MODES.stream()
            .map(mode -> ((Decision.Resume) check(mode).decide(stored)).members())
            .toList());
  }
}
