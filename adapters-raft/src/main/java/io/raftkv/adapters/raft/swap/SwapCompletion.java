package io.raftkv.adapters.raft.swap;

import io.raftkv.adapters.raft.group.CurrentReplica;
import io.raftkv.adapters.raft.group.GroupContext;
import io.raftkv.adapters.raft.group.JoinState;
import io.raftkv.adapters.raft.group.RaftThreads;
import io.raftkv.adapters.raft.group.ServingState;
import io.raftkv.adapters.raft.member.LocalIdentity;
import io.raftkv.adapters.raft.member.Member;
import io.raftkv.adapters.raft.membership.MembershipClient;
import io.raftkv.adapters.raft.message.PeerMessage;
import io.raftkv.adapters.raft.message.PeerMessage.ChangeKind;
import io.raftkv.adapters.raft.options.StartMode;
import io.raftkv.adapters.raft.swap.SwapRule.Step;
import io.raftkv.adapters.raft.swap.SwapStatus.Stage;
import io.raftkv.application.api.admin.Cluster.ChangeReply;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;
import org.jspecify.annotations.Nullable;

/**
 * A running node's part in a swap. The node answers members that are still being swapped, and has
 * the leader admit those that come late. Until it has had a leader, it also asks. Thread-safe.
 */
@SuppressWarnings("exports") // public only for other packages of this module
public final class SwapCompletion {

  private static final Logger LOG = LogManager.getLogger(SwapCompletion.class);

  /** The rounds in a row after which a node without a leader gives up a seed that has lost. */
  private static final int OUTVOTED_ROUNDS = 10;

  private final @Nullable Seed seed;
  private final LocalIdentity identity;
  private final JoinState joinState;
  private final ServingState serving;
  private final CurrentReplica current;
  private final SwapCalls calls;
  private final MembershipClient changes;
  private final RaftThreads threads;
  private final AtomicBoolean isAsking = new AtomicBoolean();
  private final AtomicBoolean isAdmitting = new AtomicBoolean();
  private int outvotedRounds; // guarded by isAsking
  private @Nullable ChangeReply lastRefusal; // guarded by isAdmitting

  /**
   * Creates the part of one group.
   *
   * @param seed the seed with which the cluster began; null if it does not come from a swap
   */
  public SwapCompletion(GroupContext context, @Nullable Seed seed, MembershipClient changes) {
    this.seed = seed;
    this.identity = context.identity();
    this.joinState = context.joinState();
    this.serving = context.serving();
    this.current = context.current();
    this.calls = new SwapCalls(context.peers());
    this.changes = changes;
    this.threads = context.threads();
  }

  /** Returns this node's report for a member that is being swapped. Does not block. */
  public PeerMessage answer(PeerMessage.Swap request) {
    SwapStatus caller = SwapStatus.in(request);
    if (caller == null || !identity.hasJoined()) {
      return status(stageWithoutLeader()).message();
    }
    FormerMember expected =
        seed == null || seed.etcdCluster() != caller.etcdCluster()
            ? null
            : seed.member(caller.member().id());
    if (seed != null && expected != null && asksToJoin(caller) && !isAdmitting.getAndSet(true)) {
      boolean isLearner = expected.isIn(seed.learners());
      threads.work(() -> admit(caller.member(), expected.name(), isLearner));
    }
    return status(expected != null && isAwaited(expected) ? Stage.ADMITTING : Stage.ESTABLISHED)
        .message();
  }

  private boolean asksToJoin(SwapStatus caller) {
    return caller.stage() == Stage.JOINING && Objects.equals(caller.seed(), seed);
  }

  /** A member that this cluster has heard from was restored since, or put back to etcd's files. */
  private boolean isAwaited(FormerMember expected) {
    Member member = identity.member();
    return member != null
        && !member.peers().containsKey(expected.name())
        && (current.members().contains(expected.name())
            || expected.isIn(Objects.requireNonNull(seed).learners()));
  }

  private void admit(FormerMember late, String listedName, boolean isLearner) {
    try {
      if (!listedName.equals(late.name()) && current.members().contains(listedName)) {
        var _ = changes.changeOnLeader(ChangeKind.REMOVE, listedName, "");
      }
      ChangeKind kind = isLearner ? ChangeKind.JOIN_AS_LEARNER : ChangeKind.JOIN;
      ChangeReply reply = changes.changeOnLeader(kind, late.name(), late.address());
      if (!(reply instanceof ChangeReply.Done) && !reply.equals(lastRefusal)) {
        lastRefusal = reply;
        LOG.warn("{} comes from etcd, and was not admitted yet: {}", late.name(), reply);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } finally {
      isAdmitting.set(false);
    }
  }

  private Stage stageWithoutLeader() {
    return joinState.configured() instanceof StartMode.Join ? Stage.JOINING : Stage.UNDECIDED;
  }

  private SwapStatus status(Stage stage) {
    FormerMember listed = seed == null ? null : seed.member(identity.nodeId());
    return new SwapStatus(
        stage,
        seed == null ? 0 : seed.etcdCluster(),
        new FormerMember(listed == null ? 0 : listed.id(), identity.nodeId(), identity.address()),
        seed == null ? new EtcdPosition(0, 0, 0) : seed.position(),
        seed == null ? List.of() : seed.voters(),
        seed,
        Objects.requireNonNullElse(identity.clusterId(), SwapStatus.NO_KEY));
  }

  /** Asks the voters once, unless this node has had a leader. Called every second; never blocks. */
  public void tick() {
    if (seed != null && !identity.hasJoined() && !isAsking.getAndSet(true)) {
      threads.work(
          () -> {
            try {
              ask(seed);
            } finally {
              isAsking.set(false);
            }
          });
    }
  }

  private void ask(Seed own) {
    SwapStatus status = status(stageWithoutLeader());
    List<SwapStatus> answers = calls.ask(status, own.initialMembers().values());
    if (status.stage() == Stage.JOINING) {
      return; // the question itself asks for the admission
    }
    boolean isOutvoted =
        !(SwapRule.next(status, own.position(), answers) instanceof Step.Start)
            && answers.stream()
                .anyMatch(
                    one ->
                        one.etcdCluster() == own.etcdCluster()
                            && one.member().isIn(one.voters())
                            && !one.holds(own)
                            && (one.seed() != null || one.position().isAfter(own.position())));
    outvotedRounds = isOutvoted ? outvotedRounds + 1 : 0;
    if (outvotedRounds >= OUTVOTED_ROUNDS && !identity.hasJoined()) {
      serving.stopUntilRestart(
          "it has had no leader, and another member has a later state of etcd; restart it, so that"
              + " it takes that state");
    }
  }
}
