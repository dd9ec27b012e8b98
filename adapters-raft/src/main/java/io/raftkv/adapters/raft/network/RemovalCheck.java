package io.raftkv.adapters.raft.network;

import io.raftkv.adapters.raft.member.Incarnation;
import io.raftkv.adapters.raft.member.Release;
import io.raftkv.adapters.raft.message.AdvertisedAddresses;
import io.raftkv.adapters.raft.message.PeerMessage;
import io.raftkv.adapters.raft.message.PeerStatus;
import io.raftkv.adapters.raft.options.NetworkOptions;
import io.raftkv.adapters.raft.options.VoterList;
import io.raftkv.adapters.raft.peer.PeerCalls;
import io.raftkv.adapters.raft.replica.ReplicaInfo;
import io.raftkv.application.api.admin.Leadership;
import io.raftkv.application.clock.StoreClock;
import io.raftkv.domain.BatchFormat;
import java.util.Collection;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * Asks other nodes whether this node was removed from a group. A replica cannot always tell: it may
 * be unable to open, or the members that it knows may all have left. For one thread at a time.
 */
@SuppressWarnings("exports") // some methods are public only for other packages of this module
public final class RemovalCheck {
  private static final long NONE = -1;

  private final NetworkOptions node;
  private final PeerCalls peers;
  private long removedAt = NONE; // the entry that named the members at the last check

  RemovalCheck(NetworkOptions node, PeerCalls peers) {
    this.node = node;
    this.peers = peers;
  }

  /**
   * Asks these nodes, and returns whether the group's leader has committed a list of members
   * without this node. The previous call must have found the same list, because a report does not
   * show whether former members still vote. Blocks for a second at most.
   */
  public boolean isConfirmedBy(Collection<String> addresses) {
    return follows(reportsOf(addresses));
  }

  /** Returns whether one of these nodes leads, and has committed an entry. Blocks as long. */
  public boolean hasLeader(Collection<String> addresses) {
    return reportsOf(addresses).stream().anyMatch(RemovalCheck::leads);
  }

  /** The first entry of a leader names the members. */
  private static boolean leads(PeerStatus report) {
    return report.role().equals(Leadership.LEADER)
        && report.commitIndex() >= report.configurationIndex();
  }

  /**
   * Returns the reports of these nodes, which learn nothing of this one's cluster. Blocks for a
   * second at most.
   */
  public List<PeerStatus> reportsOf(Collection<String> addresses) {
    PeerMessage request = new PeerMessage.Report(emptyReport());
    List<PeerStatus> reports = new CopyOnWriteArrayList<>();
    addresses.stream()
        .map(
            address ->
                peers
                    .call(address, request, PeerCalls.SHORT_TIMEOUT)
                    .handle(
                        (response, _) ->
                            response instanceof PeerMessage.ReportReply(PeerStatus report, _)
                                && reports.add(report)))
        .toList()
        .forEach(CompletableFuture::join);
    return reports;
  }

  /** Returns whether these reports, and those of the previous call, show the removal. */
  boolean follows(List<PeerStatus> reports) {
    long before = removedAt;
    removedAt = NONE;
    for (PeerStatus report : reports) {
      if (leads(report)
          && !report.members().contains(node.nodeId())
          && reports.stream()
              .noneMatch(other -> other.configurationIndex() > report.configurationIndex())) {
        removedAt = report.configurationIndex();
      }
    }
    return removedAt != NONE && removedAt == before;
  }

  /**
   * Returns whether the reporting node knows a later list of members. A leader that is deposed, or
   * whose folder is an old copy, must not take such a node for a removed one.
   */
  public static boolean isNewer(PeerStatus report, ReplicaInfo own) {
    return report.configurationIndex() > own.members().index();
  }

  /** Returns the report of a node without data, which the others answer and do not keep. */
  private PeerStatus emptyReport() {
    return new PeerStatus(
        node.nodeId(),
        new Release(node.version(), BatchFormat.NEWEST),
        null,
        Incarnation.initial(UUID.randomUUID()),
        false,
        node.address(),
        AdvertisedAddresses.NONE,
        Leadership.FOLLOWER,
        -1,
        -1,
        -1,
        -1,
        -1,
        List.of(),
        "",
        List.of(),
        0,
        -1,
        null,
        List.of(),
        StoreClock.Report.NONE,
        VoterList.NONE);
  }
}
