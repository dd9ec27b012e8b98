package io.raftkv.adapters.raft.message;

import io.raftkv.adapters.raft.log.LogPosition;
import io.raftkv.adapters.raft.member.Incarnation;
import io.raftkv.adapters.raft.member.Release;
import io.raftkv.adapters.raft.options.VoterList;
import io.raftkv.application.api.admin.NodeCondition;
import io.raftkv.application.clock.StoreClock;
import io.raftkv.domain.OldestRelease;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** Variants of a status report. */
public final class PeerStatuses {
  private PeerStatuses() {}

  /** Returns the report of a node in term 3, whose log ends there and names these members. */
  public static PeerStatus of(
      String name, UUID cluster, String role, LogPosition end, List<String> members) {
    return of(name, cluster, role, end, members, 0);
  }

  /** Returns such a report with a commit index. Entry n names the members if there are n. */
  public static PeerStatus of(
      String name,
      UUID cluster,
      String role,
      LogPosition end,
      List<String> members,
      long committed) {
    return new PeerStatus(
        name,
        new Release(OldestRelease.VERSION, OldestRelease.FORMAT),
        cluster,
        Incarnation.initial(cluster),
        true,
        name + ":1",
        AdvertisedAddresses.NONE,
        role,
        3,
        end.index(),
        committed,
        0,
        members.size(),
        members,
        "",
        List.of(),
        0,
        end.term(),
        null,
        List.of(),
        StoreClock.Report.NONE,
        VoterList.NONE);
  }

  /** Returns the same report of a node that does not serve, for this reason. */
  public static PeerStatus unavailable(PeerStatus report, String reason) {
    return with(report, report.clients(), report.condition(), report.securitySettings(), reason);
  }

  /** Returns the same report with this condition. */
  public static PeerStatus with(PeerStatus report, NodeCondition condition) {
    return with(report, report.clients(), condition, report.securitySettings());
  }

  /** Returns the same report with the fields that later versions have added. */
  static PeerStatus with(
      PeerStatus report,
      AdvertisedAddresses clients,
      @Nullable NodeCondition condition,
      List<String> settings) {
    return with(report, clients, condition, settings, report.unavailableReason());
  }

  private static PeerStatus with(
      PeerStatus report,
      AdvertisedAddresses clients,
      @Nullable NodeCondition condition,
      List<String> settings,
      String unavailableReason) {
    return new PeerStatus(
        report.nodeId(),
        report.release(),
        report.clusterId(),
        report.incarnation(),
        report.joined(),
        report.address(),
        clients,
        report.role(),
        report.term(),
        report.lastLogIndex(),
        report.commitIndex(),
        report.appliedIndex(),
        report.configurationIndex(),
        report.members(),
        unavailableReason,
        report.samples(),
        report.clockMillis(),
        report.lastLogTerm(),
        condition,
        settings,
        StoreClock.Report.NONE,
        VoterList.NONE);
  }
}
