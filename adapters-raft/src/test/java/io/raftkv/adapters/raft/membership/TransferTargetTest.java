package io.raftkv.adapters.raft.membership;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.raftkv.adapters.raft.member.Incarnation;
import io.raftkv.adapters.raft.member.Release;
import io.raftkv.adapters.raft.message.AdvertisedAddresses;
import io.raftkv.adapters.raft.message.PeerStatus;
import io.raftkv.adapters.raft.message.PeerStatuses;
import io.raftkv.adapters.raft.options.VoterList;
import io.raftkv.application.api.admin.LeaderPreference;
import io.raftkv.application.api.admin.Leadership;
import io.raftkv.application.api.admin.NodeCondition;
import io.raftkv.application.clock.StoreClock;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import org.junit.jupiter.api.Test;

final class TransferTargetTest {
  private static final Duration DAY = Duration.ofDays(1);

  private static PeerStatus report(
      String name, long lastIndex, Duration uptime, String unavailableReason) {
    return report(name, lastIndex, lastIndex, uptime, unavailableReason);
  }

  private static PeerStatus report(
      String name, long lastIndex, long appliedIndex, Duration uptime, String unavailableReason) {
    return new PeerStatus(
        name,
        new Release("1.0.0", 1),
        new UUID(1, 1),
        Incarnation.initial(new UUID(3, 4)),
        true,
        name + ":7000",
        AdvertisedAddresses.NONE,
        Leadership.FOLLOWER,
        1,
        lastIndex,
        lastIndex,
        appliedIndex,
        0,
        List.of("n1", "n2", "n3"),
        unavailableReason,
        List.of(),
        0,
        1,
        new NodeCondition(
            1,
            uptime.toMillis(),
            0,
            0,
            0,
            0,
            0,
            "",
            List.of(),
            List.of(),
            LeaderPreference.NEUTRAL,
            0,
            "",
            -1,
            null),
        List.of(),
        StoreClock.Report.NONE,
        VoterList.NONE);
  }

  /** Returns the report of a node in term 1 that has just started. */
  static PeerStatus report(
      String name, long index, LeaderPreference preference, String unavailableReason) {
    PeerStatus report = report(name, index, Duration.ZERO, unavailableReason);
    return PeerStatuses.with(report, Objects.requireNonNull(report.condition()).with(preference));
  }

  @Test
  void thePreferenceCountsFirstButAnAvoidingNodeIsBetterThanNone() {
    PeerStatus avoiding = report("n2", 5_001, LeaderPreference.AVOID, "");
    PeerStatus preferring = report("n3", 5_000, LeaderPreference.PREFER, "");
    PeerStatus behind = report("n3", 100, LeaderPreference.PREFER, "");
    assertEquals(
        "n3", TransferTarget.among(List.of(avoiding, preferring, report("n4", 5_001, DAY, ""))));
    assertEquals("n2", TransferTarget.among(List.of(avoiding, behind)));
  }

  @Test
  void aNodeThatHasRunForLongerIsPreferred() {
    assertEquals(
        "n2",
        TransferTarget.among(
            List.of(
                report("n3", 5_010, Duration.ofSeconds(5), ""),
                report("n2", 5_000, Duration.ofSeconds(30), ""))));
  }

  @Test
  void aNodeThatHasYetToApplyItsLogIsPassedOver() {
    assertEquals(
        "n2",
        TransferTarget.among(
            List.of(report("n2", 5_000, DAY, ""), report("n3", 5_001, 100, DAY, ""))));
  }

  @Test
  void amongWarmNodesTheMoreCompleteLogDecides() {
    assertEquals(
        "n3",
        TransferTarget.among(
            List.of(report("n2", 5_000, DAY, ""), report("n3", 5_001, Duration.ofHours(1), ""))));
  }

  @Test
  void aNodeThatIsFarBehindOrCannotServeIsPassedOver() {
    assertEquals(
        "n2",
        TransferTarget.among(
            List.of(
                report("n2", 9_000, Duration.ofSeconds(5), ""),
                report("n3", 100, DAY, ""),
                report("n4", 9_000, DAY, "disk_stalled"))));
    assertNull(TransferTarget.among(List.of(report("n4", 9_000, DAY, "disk_stalled"))));
  }
}
