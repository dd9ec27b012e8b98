package io.raftkv.simulation.log;

import io.raftkv.application.port.log.ReplicatedState;
import io.raftkv.domain.command.CommandBatch;
import io.raftkv.domain.command.LogEntry;
import io.raftkv.domain.command.Outcome;
import io.raftkv.domain.hash.AppliedState;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.Value;
import io.raftkv.domain.mvcc.Retention;
import io.raftkv.domain.mvcc.VersionedValue;
import io.raftkv.domain.state.StateMachine;
import io.raftkv.simulation.engine.Network;
import io.raftkv.simulation.engine.RareEvent;
import io.raftkv.simulation.engine.SimulatedProcess;
import io.raftkv.simulation.engine.Simulator;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The truth about one group: its committed log, its members and its leader. It commits and elects
 * when Raft could, by looking at all nodes at once. The replicas learn of that by messages, and so
 * may believe something else for a long time.
 */
public final class SimulatedGroup {
  private static final Duration HEARTBEAT = Duration.ofMillis(250);

  final long id;
  final LogOptions options;
  final Simulator simulator;
  final Network network;
  private final CommitObserver observer;
  private final StateMachine reference =
      new StateMachine(new Retention(Integer.MAX_VALUE, 1L << 40), this::noteChange);
  private final Map<Key, VersionedValue> newest = new HashMap<>();

  /**
   * The values that transfers have replaced, with the revision. Only a history on disk has them.
   */
  private final Map<Value, Long> replacedCopies = new HashMap<>();

  private final NavigableMap<Long, Members> membersByIndex = new TreeMap<>();
  private final List<Entry> log = new ArrayList<>();
  private final List<Proposal> uncommitted = new ArrayList<>();
  private final NavigableMap<String, SimulatedReplica> replicas = new TreeMap<>();
  private final SortedMap<String, ReplicaDisk> initialVoters = new TreeMap<>();
  private Members present = new Members(initialVoters, new TreeMap<>());
  private long firstIndex = 1;
  private @Nullable Term term;
  private long quorumNanos;
  boolean holdsFollowers;

  /** A committed entry, with what the reference state made of it. The log's own have no batch. */
  record Entry(
      long term, @Nullable CommandBatch batch, List<Outcome> outcomes, AppliedState view) {}

  /** A term, which began with an empty entry. */
  record Term(long number, SimulatedReplica leader, Proposal first) {}

  /** Creates a group that has no members yet. */
  public SimulatedGroup(
      long id, LogOptions options, Simulator simulator, Network network, CommitObserver observer) {
    this.id = id;
    this.options = options;
    this.simulator = simulator;
    this.network = network;
    this.observer = observer;
    simulator.every(HEARTBEAT, this::tick);
  }

  /** Puts the files of an initial member on a node's disk. The first call creates the group. */
  public void bootstrap(
      String name, NodeDisk disk, Collection<String> members, @Nullable StoredSnapshot restored) {
    if (initialVoters.isEmpty()) {
      if (restored != null) {
        restored.installInto(ReplicatedState.of(reference));
        firstIndex = restored.index() + 1;
      }
      members.forEach(member -> initialVoters.put(member, new ReplicaDisk(-1)));
      membersByIndex.put(0L, present);
      observer.created(id, reference);
    }
    ReplicaDisk files = Objects.requireNonNull(initialVoters.get(name));
    if (files.term > 0) {
      simulator.check(
          !present.voters().containsKey(name),
          () -> name + " has lost its files of group " + id + ", and votes again");
      files = new ReplicaDisk(-1); // the group has removed the node, and ignores its votes
    }
    files.isDeleted = false;
    if (restored != null) {
      files.adopt(restored);
    }
    disk.put(id, files);
  }

  public StateMachine reference() {
    return reference;
  }

  /** Sets whether followers only store the committed entries, and apply none. */
  public void holdFollowers(boolean holds) {
    holdsFollowers = holds;
  }

  /** Returns the voters and the learners. */
  public List<String> members() {
    return present.names();
  }

  public List<String> learners() {
    return List.copyOf(present.learners().keySet());
  }

  /** Returns whether the node has a vote, or once had one. */
  public boolean hasEverVoted(String name) {
    return membersByIndex.values().stream().anyMatch(members -> members.voters().containsKey(name));
  }

  /** Returns the index of the entry that named the present members. */
  long membersIndex() {
    return membersByIndex.lastKey();
  }

  /** Returns the members as a replica with these files knows them. */
  List<String> membersKnownTo(@Nullable ReplicaDisk files) {
    return files == null || (files.wasAdmitted() && files.lastIndex == 0)
        ? List.of()
        : membersByIndex.floorEntry(files.lastIndex).getValue().names();
  }

  /** Returns whether a replica with these files takes the member for a voter. */
  boolean isKnownAsVoter(String name, ReplicaDisk files) {
    return membersByIndex.floorEntry(files.lastIndex).getValue().voters().containsKey(name);
  }

  /** Returns the index of the last change of the members that a replica with these files knows. */
  long membersIndexKnownTo(ReplicaDisk files) {
    return membersByIndex.floorKey(files.lastIndex);
  }

  Members present() {
    return present;
  }

  long commitIndex() {
    return firstIndex + log.size() - 1;
  }

  Entry entry(long index) {
    return log.get((int) (index - firstIndex));
  }

  void started(SimulatedReplica replica) {
    replicas.put(replica.name(), replica);
  }

  /** Returns the replica that the node has started last, which may have stopped since. */
  @Nullable SimulatedReplica replica(@Nullable String name) {
    return name == null ? null : replicas.get(name);
  }

  /** Returns the name of the true leader; null before the first election. */
  public @Nullable String leaderName() {
    return term == null ? null : term.leader().name();
  }

  /** Returns whether the group survives the loss of a node's files. */
  public boolean canLose(String name) {
    SortedMap<String, ReplicaDisk> voters = present.voters();
    boolean isWhole =
        voters.values().stream().allMatch(files -> files.term > 0 && !files.isDeleted)
            && replicas.values().stream().noneMatch(one -> one.admin().admitsLostFiles());
    // A newcomer that has caught up becomes a voter even if it loses its files just then.
    boolean joins =
        !voters.containsKey(name)
            && replicas.values().stream().anyMatch(one -> one.admin().isAdmitting(name));
    boolean isNeeded = joins || voters.containsKey(name);
    int size = voters.size() + (joins ? 1 : 0);
    return !isChangingMembers() && (!isNeeded || (size >= 3 && isWhole));
  }

  private boolean isChangingMembers() {
    return uncommitted.stream().anyMatch(proposal -> proposal.members != null);
  }

  /** Returns whether all members run, and have applied all that is committed. */
  public boolean isSettled() {
    return members().stream()
        .map(replicas::get)
        .allMatch(one -> one != null && isMember(one) && one.appliedIndex() == commitIndex());
  }

  boolean isMember(SimulatedReplica replica) {
    ReplicaDisk files = replica.files();
    return replica.takesPart() && files != null && files.equals(present.filesOf(replica.name()));
  }

  private boolean isVoter(SimulatedReplica replica) {
    return isMember(replica) && !present.learners().containsKey(replica.name());
  }

  /** Returns the voters that exchange messages with this one, itself included. */
  List<SimulatedReplica> reachableVoters(SimulatedReplica from) {
    List<SimulatedReplica> reachable = new ArrayList<>();
    for (SimulatedReplica other : replicas.values()) {
      if (isVoter(other) && network.connects(from.process(), other.process())) {
        reachable.add(other);
      }
    }
    return reachable;
  }

  private boolean hasQuorum(SimulatedReplica voter) {
    return isVoter(voter) && 2 * reachableVoters(voter).size() > present.voters().size();
  }

  /** Returns whether this is the latest term, and a majority still follows its leader. */
  boolean confirms(Term asked) {
    return asked.equals(term) && asked.leader().leads(asked) && hasQuorum(asked.leader());
  }

  private void tick() {
    if (term != null && confirms(term)) {
      quorumNanos = simulator.nanos();
      commit();
      announce(term);
    } else if (simulator.hasPassed(simulator.random().millis(300, 2_000), quorumNanos)) {
      electAnother();
    }
    replicas.values().forEach(replica -> replica.tick(replicas.values()));
  }

  /** Elects a random voter that can win, even if the leader is well. */
  public void electAnother() {
    List<SimulatedReplica> candidates = replicas.values().stream().filter(this::canWin).toList();
    if (!candidates.isEmpty()) {
      elect(simulator.random().pick(candidates), simulator.random().between(0, uncommitted.size()));
    }
  }

  /** Hands the leadership over with all entries, and returns whether that was possible. */
  boolean transferTo(SimulatedReplica target) {
    boolean wins = canWin(target);
    if (wins) {
      elect(target, uncommitted.size());
    }
    return wins;
  }

  private boolean canWin(SimulatedReplica candidate) {
    return hasQuorum(candidate) && candidate.requireFiles().lastIndex == commitIndex();
  }

  /** Begins a term whose leader has so many of the entries that are not committed. */
  private void elect(SimulatedReplica leader, int kept) {
    simulator.countIf(kept > 0, RareEvent.ENTRY_COMMITTED_BY_NEXT_LEADER);
    while (uncommitted.size() > kept) {
      uncommitted.removeLast().isDropped = true;
    }
    long number = term == null ? 1 : term.number() + 1;
    Term next = new Term(number, leader, new Proposal(number, null, null));
    term = next;
    quorumNanos = simulator.nanos();
    simulator.trace().cluster(() -> leader.name() + " leads group " + id + " in term " + number);
    leader.lead(next);
    append(next, next.first());
    announce(next);
  }

  /** Takes an entry from a replica that believes it leads. */
  void append(Term believed, Proposal proposal) {
    if (believed.equals(term)) {
      uncommitted.add(proposal);
      believed
          .leader()
          .process()
          .runAfter(believed.leader().diskDelay().multipliedBy(2), this::commit);
    } else {
      simulator.count(RareEvent.ENTRY_OF_DEPOSED_LEADER);
      proposal.isDropped = true;
    }
  }

  private void commit() {
    Term now = term;
    if (now == null
        || uncommitted.isEmpty()
        || !now.leader().leads(now)
        || !isVoter(now.leader())) {
      return;
    }
    long purged = now.leader().requireFiles().purgedIndex;
    List<SimulatedReplica> quorum = reachableVoters(now.leader());
    quorum.removeIf(voter -> voter.requireFiles().lastIndex < purged);
    if (2 * quorum.size() <= present.voters().size()) {
      return;
    }
    while (2 * quorum.size()
        > present.voters().size() + 2) { // only a bare majority is sure to have them
      SimulatedReplica slowest = simulator.random().pick(quorum);
      quorum.removeIf(voter -> voter.equals(slowest) && !voter.equals(now.leader()));
    }
    List<Proposal> committed = List.copyOf(uncommitted);
    uncommitted.clear();
    committed.forEach(this::commit);
    quorum.forEach(voter -> voter.requireFiles().lastIndex = commitIndex());
    now.leader().learnCommit(commitIndex());
    announce(now);
  }

  private void commit(Proposal proposal) {
    proposal.index = commitIndex() + 1;
    List<Outcome> outcomes = List.of();
    if (proposal.batch != null) {
      LogEntry entry = new LogEntry(proposal.term, proposal.index, proposal.batch);
      outcomes = reference.apply(entry);
      observer.committed(id, entry, outcomes);
    }
    log.add(new Entry(proposal.term, proposal.batch, outcomes, reference.view()));
    if (proposal.members != null) {
      present = proposal.members;
      membersByIndex.put(proposal.index, present);
      String text =
          "group " + id + " has the members " + members() + ", with the learners " + learners();
      simulator.trace().cluster(() -> text);
    }
  }

  /** Sends the commit index to the followers, and tells former members that they were removed. */
  private void announce(Term now) {
    SimulatedReplica leader = now.leader();
    ReplicaDisk own = leader.requireFiles();
    Heartbeat heartbeat =
        new Heartbeat(now.number(), leader.name(), commitIndex(), own.purgedIndex, own.newest);
    for (SimulatedReplica other : replicas.values()) {
      if (other.equals(leader) || !other.takesPart()) {
        continue;
      }
      if (isMember(other) || leader.admin().isAdmitting(other)) {
        network.send(leader.process(), other.process(), () -> other.follow(heartbeat));
      } else if (leader.isReady()
          && present.filesOf(other.name()) == null
          && !isChangingMembers()
          && network.connects(leader.process(), other.process())) {
        other.learnRemovalFrom(leader.name());
      }
    }
  }

  /**
   * A leader's message. It carries the entries up to the commit index, or a snapshot and the rest.
   */
  record Heartbeat(
      long term,
      String leader,
      long commitIndex,
      long purgedIndex,
      @Nullable StoredSnapshot snapshot) {}

  /**
   * Returns the check of a node whether the group goes on without it. It blocks, and needs the same
   * answer twice, as the real one does.
   */
  public Predicate<Collection<String>> removalCheck(SimulatedProcess asking) {
    long[] removedAt = {-1};
    return addresses -> {
      long before = removedAt[0];
      boolean isRemoved =
          term != null
              && confirms(term)
              && !isChangingMembers()
              && addresses.contains(term.leader().name())
              && network.connects(asking, term.leader().process())
              && present.filesOf(asking.name()) == null;
      removedAt[0] = isRemoved ? membersIndex() : -1;
      asking.sleep(simulator.random().millis(1, 1_000));
      return isRemoved && removedAt[0] == before;
    };
  }

  private void noteChange(Key key, VersionedValue next) {
    VersionedValue before = newest.put(key, next);
    if (before != null && !before.isTombstone() && !reference.ownership().owns(key)) {
      replacedCopies.put(before.value(), reference.history().end().revision());
    }
  }

  /** Returns the values that transfers have replaced after the compacted revision. */
  public List<Value> uncompactedCopies() {
    return replacedCopies.entrySet().stream()
        .filter(copy -> copy.getValue() > reference.compacted())
        .map(Map.Entry::getKey)
        .toList();
  }
}
