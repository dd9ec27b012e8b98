package io.raftkv.adapters.raft.lifecycle;

import io.raftkv.adapters.raft.gossip.StatusGossip;
import io.raftkv.adapters.raft.group.GroupContext;
import io.raftkv.adapters.raft.group.JoinState;
import io.raftkv.adapters.raft.log.ConfigurationFile;
import io.raftkv.adapters.raft.log.LogScan;
import io.raftkv.adapters.raft.log.RatisLogPrefix;
import io.raftkv.adapters.raft.member.LocalIdentity;
import io.raftkv.adapters.raft.member.Member;
import io.raftkv.adapters.raft.options.RaftOptions;
import io.raftkv.adapters.raft.options.StartMode;
import io.raftkv.adapters.raft.replica.ReplicaPorts;
import io.raftkv.application.port.NewerFormatException;
import io.raftkv.application.port.log.BatchCodec;
import io.raftkv.application.port.log.LogPrefix;
import io.raftkv.application.port.log.LogStart;
import io.raftkv.application.port.log.SnapshotStore;
import io.raftkv.domain.hash.AppliedState;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Opens this node's replica of a group: resumes a known membership, waits to be admitted, or
 * creates the cluster. Used once.
 */
public final class GroupStartup {
  private final RaftOptions options;
  private final LocalIdentity identity;
  private final JoinState joinState;
  private final PeerProbe probe;
  private final ClusterBootstrap bootstrap;
  private final ReplicaSupervisor supervisor;
  private final VoteRecovery voteRecovery;

  public GroupStartup(
      GroupContext context,
      PeerProbe probe,
      ReplicaSupervisor supervisor,
      VoteRecovery voteRecovery) {
    this.options = context.options();
    this.identity = context.identity();
    this.joinState = context.joinState();
    this.probe = probe;
    this.bootstrap = new ClusterBootstrap(context, probe, supervisor);
    this.supervisor = supervisor;
    this.voteRecovery = voteRecovery;
  }

  /**
   * Returns why {@link #open} would refuse now, by the membership, the settings and the other
   * nodes; null if it would start, wait or try a repair. Asks the other nodes once, and changes no
   * file. Blocks.
   *
   * @param snapshot the state in the newest sound snapshot; null if there is none
   */
  public @Nullable String membershipRejectionReason(@Nullable AppliedState snapshot)
      throws IOException {
    boolean isKnown;
    try {
      isKnown = identity.read() != null;
    } catch (NewerFormatException e) {
      return String.valueOf(e.getMessage());
    }
    StoredReplica stored = StoredReplica.read(options, identity, snapshot, List.of());
    return switch (new StartCheck(options, identity).decide(stored)) {
      case StartCheck.Decision.Refused(String reason) -> reason;
      case StartCheck.Decision.Damaged _, StartCheck.Decision.AwaitAdmission _ -> null;
      case StartCheck.Decision.Resume resume ->
          probe.otherClusterReason(resume.log().member(), options.startMode());
      case StartCheck.Decision.Create(Member member, Map<String, String> members) ->
          creationRejectionReason(member, members, isKnown, snapshot != null);
    };
  }

  /** Returns why {@link #createCluster} would refuse now, or null. */
  private @Nullable String creationRejectionReason(
      Member member, Map<String, String> members, boolean again, boolean hasData) {
    if (mayJoinInstead(member, again, hasData)) {
      return hasData
          ? ClusterBootstrap.otherDataReason(probe.probe(member, members), member)
          : null;
    }
    PeerProbe.Result result = probe.probe(member, members);
    return isNamed() && hasLedOtherCluster(result) // the start waits for the end of that cluster
        ? null
        : objection(result, members.size(), hasData);
  }

  /**
   * Loads the newest snapshot and starts the replica. Blocks.
   *
   * @param answerPeers lets the group answer other nodes. It runs once the membership is read,
   *     since a leader removes a member that reports none
   * @param listener learns of each snapshot that is taken later
   * @throws IOException if the disk fails
   */
  public LogStart open(ReplicaPorts ports, Runnable answerPeers, SnapshotStore.Listener listener)
      throws IOException {
    try {
      LogStart start = openKnown(ports, answerPeers, listener);
      if (start instanceof LogStart.Refused) {
        ports.snapshots().close(); // removes the value files of this start, before the process ends
      }
      return start;
    } catch (NewerFormatException e) {
      return new LogStart.Refused(String.valueOf(e.getMessage()));
    }
  }

  private LogStart openKnown(
      ReplicaPorts ports, Runnable answerPeers, SnapshotStore.Listener listener)
      throws IOException, NewerFormatException {

    Member stored = identity.read();
    answerPeers.run();
    if (stored != null && new ConfigurationFile(options.logFolder(stored.clusterId())).hasPeers()) {
      ports.snapshots().allowMissingValues();
    }
    AppliedState snapshot;
    switch (ports
        .snapshots()
        .open(ports.state(), earlierEntries(stored, ports.codec()), listener)) {
      case SnapshotStore.Opened.Refused(String reason) -> {
        return new LogStart.Refused(reason);
      }
      case SnapshotStore.Opened.Loaded(AppliedState view) -> snapshot = view;
    }
    Member known = identity.read();
    if (known != null && known.incarnation().wasAdmitted() && !known.joined()) {
      joinState.joinAsNewMember(); // a leader was about to admit it
    }
    StartCheck.Decision decision = decide(snapshot, ports.snapshots().skipped());
    supervisor.prepare(ports);
    long torn = 0;
    String refusal = null;
    switch (decision) {
      case StartCheck.Decision.Refused(String reason) -> refusal = reason;
      case StartCheck.Decision.Damaged damaged -> refusal = damaged.what() + StartCheck.REJOIN_HINT;
      case StartCheck.Decision.Resume resume -> {
        refusal = probe.otherClusterReason(resume.log().member(), options.startMode());
        if (refusal == null) {
          ports.snapshots().confirmStart();
          torn = supervisor.resume(resume);
          voteRecovery.check(); // a lone node can decide at once
        }
      }
      case StartCheck.Decision.AwaitAdmission _ -> {
        ports.snapshots().confirmStart();
        supervisor.listen();
      }
      case StartCheck.Decision.Create(Member member, Map<String, String> members) ->
          refusal = createCluster(member, members, known != null, snapshot != null);
    }
    if (refusal != null) {
      return new LogStart.Refused(refusal);
    }
    if (decision instanceof StartCheck.Decision.Create) {
      ports.snapshots().confirmStart();
    }
    long covered = snapshot == null ? 0 : snapshot.appliedIndex();
    return new LogStart.Ready(covered, covered, 0, torn);
  }

  /** Returns what the node is to do, after a repair of its files if they need one. */
  private StartCheck.Decision decide(
      @Nullable AppliedState snapshot, List<SnapshotStore.Skipped> skipped) throws IOException {
    StartCheck check = new StartCheck(options, identity);
    StartCheck.Decision decision =
        check.decide(StoredReplica.read(options, identity, snapshot, skipped));
    if (!(decision instanceof StartCheck.Decision.Damaged damaged)) {
      return decision;
    }
    String obstacle = new ReplicaRepair(options, probe, damaged).run();
    if (obstacle == null) {
      return check.decide(StoredReplica.read(options, identity, snapshot, List.of()));
    }
    return new StartCheck.Decision.Refused(
        (skipped.isEmpty() ? "" : skipped.getFirst().reason() + "; ")
            + damaged.what()
            + "; nothing was changed, since "
            + obstacle
            + (damaged.log().hasPeers()
                ? StartCheck.REJOIN_HINT
                : ": bring the files back, replace this node, or restore a backup"));
  }

  private boolean isNamed() {
    return options.startMode() instanceof StartMode.CreateTogether all && !all.name().isEmpty();
  }

  private LogPrefix earlierEntries(@Nullable Member known, BatchCodec codec) {
    return known == null
        ? LogPrefix.NONE
        : new RatisLogPrefix(options.logFolder(known.clusterId()), codec, options.cipher());
  }

  /**
   * Creates a cluster, or joins an existing one. Returns why it can do neither, or null.
   *
   * @param again whether the node tried this before a restart
   * @param hasData whether the node has data
   */
  private @Nullable String createCluster(
      Member member, Map<String, String> members, boolean again, boolean hasData)
      throws IOException {
    if (again) {
      LogScan.removeUnfinished(options.logFolder(member.clusterId()));
    }
    if (hasData) {
      joinState.setClusterToCreate(member.clusterId()); // before another node can ask
    }
    supervisor.listen();
    if (mayJoinInstead(member, again, hasData)) {
      return bootstrap.createOrJoin(member, members, hasData);
    }
    PeerProbe.Result result =
        isNamed()
            ? bootstrap.awaitEndOfOtherCluster(member, members)
            : probe.probe(member, members);
    String objection =
        !hasData && options.startMode() instanceof StartMode.CreateAlone(boolean listens) && listens
            ? bootstrap.listenAlone(members)
            : objection(result, members.size(), hasData);
    if (objection != null) {
      return objection;
    }
    var _ = supervisor.create(member, members);
    if (!hasData && options.startMode() instanceof StartMode.CreateAlone) {
      joinState.markCreatedEmpty();
    }
    return null;
  }

  private boolean mayJoinInstead(Member member, boolean again, boolean hasData) {
    boolean isInitialMemberWithData = hasData && !member.incarnation().wasAdmitted();
    return (!again || isInitialMemberWithData) // a node with data may have tried with fewer members
        && options.startMode() instanceof StartMode.CreateTogether all
        && all.rejoins();
  }

  /** Returns why the other initial members keep this node from creating their cluster, or null. */
  private @Nullable String objection(PeerProbe.Result result, int members, boolean hasData) {
    List<String> rejectionReasons = result.rejectionReasons();
    // A converted member that was behind never gets a majority, and must not keep the others out.
    boolean isOutvoted =
        isNamed()
            && hasData
            && 2 * rejectionReasons.size() < members
            && rejectionReasons.stream().allMatch(StatusGossip::isOfOtherCluster)
            && !hasLedOtherCluster(result);
    return rejectionReasons.isEmpty() || isOutvoted ? null : rejectionReasons.getFirst();
  }

  private static boolean hasLedOtherCluster(PeerProbe.Result result) {
    return result.responses().values().stream().anyMatch(ClusterBootstrap::isOfLedOtherCluster);
  }
}
