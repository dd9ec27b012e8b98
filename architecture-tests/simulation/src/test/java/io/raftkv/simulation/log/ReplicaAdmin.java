package io.raftkv.simulation.log;

import io.raftkv.application.api.Refusal;
import io.raftkv.application.api.admin.Cluster;
import io.raftkv.application.api.admin.LeaderPreference;
import io.raftkv.application.api.admin.Leadership;
import io.raftkv.application.api.admin.Registration;
import io.raftkv.application.port.log.AppendReply;
import io.raftkv.simulation.engine.Network;
import io.raftkv.simulation.engine.RareEvent;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The members of a group as one replica sees them, and the changes that it makes as the leader. */
final class ReplicaAdmin implements Cluster {
  private static final Duration RECENT = Duration.ofSeconds(3);
  private static final Duration TIMEOUT = Duration.ofSeconds(5);
  private static final long LAG_MAX = 100;
  private static final ChangeReply NO_LEADER = new ChangeReply.Unavailable(Refusal.NO_LEADER);

  private final SimulatedReplica replica;
  private final SimulatedGroup group;
  private final Map<String, Long> reportNanos = new HashMap<>();
  private @Nullable SimulatedReplica newcomer;
  private boolean isChanging;

  ReplicaAdmin(SimulatedReplica replica) {
    this.replica = replica;
    this.group = replica.group;
  }

  /** Notes which replicas report to this one now. A replica without files does not count. */
  void exchangeReports(Collection<SimulatedReplica> all) {
    for (SimulatedReplica other : all) {
      if (other.takesPart()
          && other.files() != null
          && group.network.reaches(other.process(), replica.process())) {
        reportNanos.put(other.name(), group.simulator.nanos());
      }
    }
  }

  @Override
  public List<Member> lastReported() {
    List<Member> members = new ArrayList<>();
    for (String name : group.membersKnownTo(replica.files())) {
      Long nanos = reportNanos.get(name);
      boolean responds =
          name.equals(replica.name())
              || (nanos != null && !group.simulator.hasPassed(RECENT, nanos));
      String state = responds ? Leadership.FOLLOWER : Member.UNREACHABLE;
      SimulatedReplica other = group.replica(name);
      ReplicaDisk files = other == null ? null : other.files();
      long last = files == null ? 0 : files.lastIndex;
      long applied = other == null ? 0 : other.appliedIndex();
      boolean isVoter = group.isKnownAsVoter(name, replica.requireFiles());
      members.add(
          new Member(
              name,
              name,
              isVoter,
              state,
              null,
              null,
              last,
              applied,
              0,
              responds ? null : state,
              responds && other != null ? other.condition.get() : null,
              Map.of()));
    }
    return members;
  }

  @Override
  public CompletableFuture<List<Member>> members() {
    return CompletableFuture.completedFuture(lastReported());
  }

  @Override
  public Leadership leadership() {
    SimulatedReplica known = replica.believedLeader();
    String leader = known == null ? null : known.name();
    ReplicaDisk files = replica.files();
    long term = files == null ? 0 : files.term;
    long index = replica.appliedIndex();
    String role = replica.ledTerm() == null ? Leadership.FOLLOWER : Leadership.LEADER;
    return new Leadership(
        replica.name(),
        role,
        leader,
        leader,
        null,
        null,
        term,
        index,
        index,
        index,
        term,
        0,
        0,
        0,
        0,
        0);
  }

  @Override
  public List<Election> elections() {
    return List.of();
  }

  @Override
  public CompletableFuture<ChangeReply> join(JoinRequest request) {
    return onLeader(leader -> leader.admit(request.nodeId(), request.learner()));
  }

  @Override
  public CompletableFuture<ChangeReply> remove(String nodeId) {
    return onLeader(leader -> leader.takeOut(nodeId));
  }

  @Override
  public CompletableFuture<ChangeReply> transfer(String nodeId) {
    return onLeader(leader -> leader.handOver(nodeId::equals));
  }

  @Override
  public CompletableFuture<ChangeReply> promote(String learner) {
    return onLeader(leader -> leader.giveVote(learner));
  }

  @Override
  public CompletableFuture<ChangeReply> register(Registration registration) {
    throw new UnsupportedOperationException("the simulated log has no registrations");
  }

  @Override
  public CompletableFuture<ChangeReply> unregister(Registration registration) {
    throw new UnsupportedOperationException("the simulated log has no registrations");
  }

  @Override
  public CompletableFuture<ChangeReply> stepDown() {
    return onLeader(leader -> leader.handOver(_ -> true));
  }

  /** Makes a change on a thread of the leader, which may block. */
  private CompletableFuture<ChangeReply> onLeader(Function<ReplicaAdmin, ChangeReply> change) {
    return replica
        .askLeader(
            TIMEOUT.multipliedBy(2),
            leader ->
                CompletableFuture.supplyAsync(
                    () -> leader.admin().make(change), leader.process()::start))
        .thenApply(
            response ->
                switch (response) {
                  case Network.Response.Received(ChangeReply reply) -> reply;
                  case Network.Response.Missing(boolean wasSent) ->
                      wasSent ? new ChangeReply.Unknown("the leader gave no answer") : NO_LEADER;
                });
  }

  private ChangeReply make(Function<ReplicaAdmin, ChangeReply> change) {
    if (isChanging) {
      return refused("change_in_progress");
    }
    SimulatedGroup.Term term = replica.ledTerm();
    if (term == null || !replica.isReady() || !group.confirms(term)) {
      return NO_LEADER;
    }
    isChanging = true;
    try {
      return change.apply(this);
    } finally {
      isChanging = false;
      newcomer = null;
    }
  }

  private static ChangeReply refused(String code) {
    return new ChangeReply.Refused(code, code);
  }

  boolean isAdmitting(SimulatedReplica other) {
    return other.equals(newcomer);
  }

  /** Returns whether any replica that this node has started is being admitted. */
  boolean isAdmitting(String name) {
    return newcomer != null && newcomer.name().equals(name);
  }

  boolean admitsLostFiles() {
    ReplicaDisk files = newcomer == null ? null : newcomer.files();
    return files != null && files.isDeleted;
  }

  private ChangeReply admit(String name, boolean asLearner) {
    SimulatedReplica target = group.replica(name);
    if (target == null || !isConnectedTo(target)) {
      return refused("unreachable");
    }
    if (group.isMember(target)) {
      return new ChangeReply.Done(name);
    }
    SimulatedGroup.Term term = replica.ledTerm();
    boolean isKnown = group.members().contains(name);
    boolean isLearner = isKnown ? group.learners().contains(name) : asLearner;
    if (isKnown) {
      group.simulator.count(RareEvent.EMPTY_REPLICA_REPLACED);
      ChangeReply removed = takeOut(name);
      if (!(removed instanceof ChangeReply.Done) || !isConnectedTo(target)) {
        return refused("not_changed");
      }
    }
    newcomer = target;
    target.prepareToJoin(group.membersIndex());
    long index = group.commitIndex();
    for (int i = 0; i < 50 && target.requireFiles().lastIndex < index; i++) {
      replica.process().sleep(TIMEOUT.dividedBy(50));
    }
    if (target.requireFiles().lastIndex < index || term == null || !replica.leads(term)) {
      return refused("not_changed");
    }
    return change(group.present().with(name, target.requireFiles(), isLearner), name);
  }

  private ChangeReply giveVote(String name) {
    SimulatedReplica target = group.replica(name);
    if (!group.learners().contains(name)) {
      return refused("not_a_learner");
    }
    if (target == null
        || !group.isMember(target)
        || !isConnectedTo(target)
        || target.appliedIndex() < group.commitIndex() - LAG_MAX) {
      return refused("learner_not_ready");
    }
    return change(group.present().with(name, target.requireFiles(), false), name);
  }

  private boolean isConnectedTo(SimulatedReplica other) {
    return other.takesPart() && group.network.connects(replica.process(), other.process());
  }

  private ChangeReply takeOut(String name) {
    Members others = group.present().without(name);
    if (!group.members().contains(name)) {
      return new ChangeReply.NotMember(name, group.members());
    }
    long rest =
        group.reachableVoters(replica).stream().filter(voter -> !voter.name().equals(name)).count();
    if (2 * rest <= others.voters().size()) {
      return refused("would_lose_quorum");
    }
    if (name.equals(replica.name())) {
      var _ = handOver(_ -> true);
      return NO_LEADER; // the next leader removes this node when it is asked again
    }
    return change(others, name);
  }

  private ChangeReply change(Members members, String name) {
    return replica.propose(null, members).join().orElse(null) instanceof AppendReply.Applied
        ? new ChangeReply.Done(name)
        : new ChangeReply.Unknown("leadership was lost while the change was under way");
  }

  /** Hands over to a voter that does not avoid leading, and returns whether that was done. */
  boolean yieldToFasterVoter() {
    Predicate<String> isWilling =
        name ->
            lastReported().stream()
                .filter(member -> member.id().equals(name) && member.canLeadAtOnce())
                .anyMatch(
                    member -> LeaderPreference.of(member.condition()) != LeaderPreference.AVOID);
    return make(leader -> leader.handOver(isWilling)) instanceof ChangeReply.Done;
  }

  private ChangeReply handOver(Predicate<String> isWanted) {
    for (SimulatedReplica voter : group.reachableVoters(replica)) {
      if (!voter.equals(replica) && isWanted.test(voter.name()) && group.transferTo(voter)) {
        return new ChangeReply.Done(voter.name());
      }
    }
    return refused("not_transferred");
  }
}
