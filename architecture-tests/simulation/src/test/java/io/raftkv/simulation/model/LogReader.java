package io.raftkv.simulation.model;

import io.raftkv.domain.access.AccessChange;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.LogEntry;
import io.raftkv.domain.command.Outcome;
import io.raftkv.domain.command.TwoPhaseCommand;
import io.raftkv.domain.history.ChangeHistory;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.key.KeyRanges;
import io.raftkv.domain.key.Value;
import io.raftkv.domain.lease.Lease;
import io.raftkv.domain.mvcc.Changes;
import io.raftkv.domain.mvcc.KeyChange;
import io.raftkv.domain.mvcc.KeyEntry;
import io.raftkv.domain.mvcc.VersionedValue;
import io.raftkv.domain.shard.Mutation;
import io.raftkv.domain.shard.ShardCommand;
import io.raftkv.domain.shard.TxnIntent;
import io.raftkv.domain.state.StateMachine;
import io.raftkv.simulation.engine.RareEvent;
import io.raftkv.simulation.engine.Simulator;
import io.raftkv.simulation.log.CommitObserver;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;

/**
 * Reads the committed entries of all groups into the {@link Timeline}. It checks the rules that
 * need no client: each key has one owner, moves unchanged and never goes back in revisions, no key
 * expires early, and each group applies its part of a transaction as it was decided.
 */
public final class LogReader implements CommitObserver {
  private final Simulator simulator;
  private final Timeline timeline;
  private final LeaseRules leases;
  private final RightsRules rights;
  private final long clockErrorMillis;
  private final SortedMap<Long, GroupLog> groups = new TreeMap<>();

  /** The versions that transactions have decided and their groups have not applied. */
  private final Map<Key, Decided> decided = new TreeMap<>();

  private record Decided(UUID transaction, long group, Version version) {}

  /** One group, and how far its changes have been read. */
  private static final class GroupLog {
    final long id;
    final StateMachine state;
    final List<Lease> endedLeases = new ArrayList<>();
    long revision;
    KeyRanges owned;

    GroupLog(long id, StateMachine state) {
      this.id = id;
      this.state = state;
      this.revision = state.view().revision();
      this.owned = ownedNow();
    }

    KeyRanges ownedNow() {
      return id != 0 && state.ownership().isUndivided()
          ? KeyRanges.NONE
          : state.ownership().ownedRanges();
    }
  }

  LogReader(
      Simulator simulator,
      Timeline timeline,
      LeaseRules leases,
      RightsRules rights,
      long clockErrorMillis) {
    this.simulator = simulator;
    this.timeline = timeline;
    this.leases = leases;
    this.rights = rights;
    this.clockErrorMillis = clockErrorMillis;
  }

  @Override
  public void created(long id, StateMachine reference) {
    GroupLog group = new GroupLog(id, reference);
    groups.put(id, group);
    if (id == 0) {
      var _ = reference.leases().onEnd(group.endedLeases::add);
      reference.leases().all().forEach(lease -> leases.granted(lease.id(), lease.grantIndex()));
      noteShards(reference);
      rights.begin(reference.authState());
    }
    for (KeyEntry restored : ownedKeys(group)) {
      Version version = Version.of(restored.key(), 0, restored.versioned());
      version.applied(restored.versioned(), -1);
      KeyHistory history = timeline.of(restored.key());
      history.versions.add(version);
      history.changes.add(new KeyHistory.Change(-1, 0, id, restored.versioned(), List.of()));
    }
  }

  private static List<KeyEntry> ownedKeys(GroupLog group) {
    List<KeyEntry> keys = new ArrayList<>();
    group
        .owned
        .parts()
        .forEach(part -> group.state.keySpace().scan(part, Long.MAX_VALUE, false, keys::add));
    return keys;
  }

  private void noteShards(StateMachine first) {
    first.ownership().map().all().forEach(shard -> timeline.noteShard(shard.range()));
  }

  @Override
  public void committed(long id, LogEntry entry, List<Outcome> outcomes) {
    GroupLog group = Objects.requireNonNull(groups.get(id));
    List<Command> commands = entry.batch().commands();
    if (id == 0) {
      noteLeasesAndRights(group, entry, outcomes);
      noteShards(group.state);
    }
    for (int i = 0; i < commands.size(); i++) {
      read(group, withoutLabel(commands.get(i)), outcomes.get(i));
    }
    readUpTo(group, group.state.view().revision());
    if (!group.ownedNow().equals(group.owned)) {
      group.owned = group.ownedNow();
      checkOwner(group);
    }
  }

  /** Returns the command that a label wraps, or else the command itself. */
  public static Command withoutLabel(Command command) {
    return command instanceof Command.Labeled labeled ? labeled.command() : command;
  }

  private void noteLeasesAndRights(GroupLog first, LogEntry entry, List<Outcome> outcomes) {
    Set<Long> revoked = new HashSet<>();
    for (int i = 0; i < outcomes.size(); i++) {
      Command sent = withoutLabel(entry.batch().commands().get(i));
      Outcome outcome = outcomes.get(i);
      switch (sent instanceof Command.Authenticated(_, Command inner) ? inner : sent) {
        case Command.GrantLease grant when outcome instanceof Outcome.LeaseGranted ->
            leases.granted(grant.id(), entry.index());
        case Command.RevokeLease revoke when outcome instanceof Outcome.LeasesEnded ->
            revoked.add(revoke.id());
        case Command.ChangeAccess(AccessChange change)
            when outcome instanceof Outcome.AccessChanged ->
            rights.note(change);
        default -> {}
      }
    }
    first.endedLeases.forEach(lease -> leases.ended(lease, revoked.contains(lease.id())));
    first.endedLeases.clear();
  }

  private void read(GroupLog group, Command command, Outcome outcome) {
    if (outcome instanceof Outcome.LeasesEnded ended && ended.keys() > 0) {
      readUpTo(group, ended.revision() - 1);
      readNext(group, true);
    } else if (outcome instanceof Outcome.ShardCommandApplied(long revision, _)) {
      switch (command) {
        case Command.TwoPhaseOp(TwoPhaseCommand.Commit commit) -> commit(group, commit, revision);
        case Command.TwoPhaseOp(TwoPhaseCommand.Resolve resolve) when revision > 0 ->
            resolve(group, resolve.id(), revision);
        case Command.ShardOp(ShardCommand.Acquire _) -> {
          readUpTo(group, revision - 1);
          Changes at = group.state.history().at(revision);
          simulator.countIf(
              at != null
                  && group.revision < revision
                  && at.changes().getFirst().kind() == KeyChange.Kind.EXPIRE,
              RareEvent.LEASE_ENDED_DURING_TRANSFER);
        }
        default -> {}
      }
    }
  }

  /**
   * Makes one step of the mutations of all groups. Their keys have intents, so no other changes
   * them.
   */
  private void commit(GroupLog primary, TwoPhaseCommand.Commit commit, long revision) {
    Changes last = revision > primary.revision ? primary.state.history().at(revision) : null;
    boolean isOwn =
        last != null
            && commit.primaryWrites().stream()
                .anyMatch(own -> own.range().contains(last.changes().getFirst().key()));
    readUpTo(primary, isOwn ? revision - 1 : revision);
    Timeline.Step step = timeline.begin(simulator, revision, true);
    decide(step, commit.id(), new TxnIntent.ShardWrites(primary.id, commit.primaryWrites()));
    commit.secondaryWrites().forEach(writes -> decide(step, commit.id(), writes));
    step.isExplained = step.versions.isEmpty();
    simulator.countIf(!step.isExplained, RareEvent.TXN_OVER_SHARDS);
    simulator.trace().keys(() -> "group " + primary.id + " decides " + step);
    resolve(primary, commit.id(), revision);
  }

  private void decide(Timeline.Step step, UUID transaction, TxnIntent.ShardWrites writes) {
    List<Version> versions = new ArrayList<>();
    for (Mutation mutation : writes.mutations()) {
      versions.clear();
      if (mutation instanceof Mutation.Put(Key key, Value value, long deadlineMillis, long lease)) {
        Version before = timeline.current(key);
        versions.add(
            new Version(
                key,
                step.number,
                value == null ? before.value : value,
                before.version + 1,
                deadlineMillis,
                lease));
      } else {
        timeline
            .existing(mutation.range(), step.number)
            .forEach(old -> versions.add(Version.absent(old.key, step.number)));
      }
      for (Version version : versions) {
        version.resolvedNanos = Long.MAX_VALUE;
        timeline.add(step, version);
        Decided other = decided.put(version.key, new Decided(transaction, writes.group(), version));
        simulator.check(other == null, () -> "two transactions hold " + version.key.utf8());
      }
    }
  }

  /** Notes that a group has applied its part of a transaction. */
  private void resolve(GroupLog group, UUID transaction, long revision) {
    readUpTo(group, revision);
    for (Decided left : List.copyOf(decided.values())) {
      if (left.transaction().equals(transaction) && left.group() == group.id) {
        decided.remove(left.version().key);
        leaveWithLease(left.version());
      }
    }
  }

  /** Removes a version that its group did not write, which is right only if its lease has ended. */
  private void leaveWithLease(Version version) {
    simulator.count(RareEvent.LEASE_ENDED_DURING_TXN);
    simulator.check(
        leases.hasEnded(version.lease), () -> "a transaction's write is lost: " + version);
    Timeline.Step step = timeline.begin(simulator, 0, false);
    Version absent = Version.absent(version.key, step.number);
    absent.pendingUntil = step.number - 1;
    timeline.add(step, absent);
    step.isExplained = true;
  }

  private void readUpTo(GroupLog group, long revision) {
    ChangeHistory history = group.state.history();
    group.revision = Math.max(group.revision, history.floor()); // a restored store skips revisions
    while (history.afterBump(group.revision + 1) <= revision) {
      readNext(group, false);
    }
  }

  private void readNext(GroupLog group, boolean endsLease) {
    group.revision = group.state.history().afterBump(group.revision + 1);
    Changes changes = Objects.requireNonNull(group.state.history().at(group.revision));
    List<Key> keys = changes.changes().stream().map(KeyChange::key).toList();
    simulator
        .trace()
        .keys(
            () ->
                "group "
                    + group.id
                    + " applies "
                    + Descriptions.of(
                        changes.changes().stream()
                            .map(change -> List.of(change.kind(), change.key(), change.now()))
                            .toList()));
    for (KeyChange change : changes.changes()) {
      checkRevisions(group, change);
      timeline.of(change.key()).revisions.put(changes.revision(), changes);
      timeline.addChange(change.key(), simulator.nanos(), group.id, change.now(), keys);
    }
    if (decided.containsKey(keys.getFirst())) {
      changes.changes().forEach(this::applyDecided);
      return;
    }
    Timeline.Step step = timeline.begin(simulator, changes.revision(), false);
    step.isExplained = endsLease || changes.changes().getFirst().kind() == KeyChange.Kind.EXPIRE;
    for (KeyChange change : changes.changes()) {
      simulator.check(
          !decided.containsKey(change.key()), () -> "an intent is ignored: " + change.key().utf8());
      if (step.isExplained) {
        checkExpiry(timeline.current(change.key()));
      }
      Version version = Version.of(change.key(), step.number, change.now());
      version.applied(change.now(), step.number - 1);
      timeline.add(step, version);
    }
  }

  private void applyDecided(KeyChange change) {
    Decided expected = decided.remove(change.key());
    if (expected != null && expected.version().matches(change.now())) {
      expected.version().applied(change.now(), timeline.now());
      expected.version().resolvedNanos = simulator.nanos();
    } else if (expected != null && change.now().isTombstone()) {
      leaveWithLease(expected.version());
    } else {
      simulator.fail(
          new AssertionError("a transaction has not decided " + Descriptions.of(change)));
    }
  }

  private void checkRevisions(GroupLog group, KeyChange change) {
    List<KeyHistory.Change> earlier = timeline.of(change.key()).changes;
    VersionedValue before = earlier.isEmpty() ? null : earlier.getLast().now();
    VersionedValue now = change.now();
    long created =
        before == null || before.isTombstone() ? now.modRevision() : before.createRevision();
    simulator.check(
        (before == null || before.modRevision() < now.modRevision())
            && (now.isTombstone() || now.createRevision() == created),
        () ->
            change.key().utf8()
                + " goes from "
                + Descriptions.of(before)
                + " to "
                + Descriptions.of(now));
    simulator.check(
        group.owned.contains(change.key()) || group.ownedNow().contains(change.key()),
        () -> "group " + group.id + " changes " + change.key().utf8() + ", which it does not own");
  }

  private void checkExpiry(Version version) {
    boolean isDue =
        version.deadlineMillis != 0
            && version.deadlineMillis <= simulator.millis() + clockErrorMillis;
    simulator.countIf(isDue, RareEvent.KEY_EXPIRED);
    simulator.check(
        isDue || leases.hasEnded(version.lease),
        () -> version + " expires early, at " + simulator.millis());
  }

  /** Checks that no other group owns the keys of this one, and that they have come unchanged. */
  private void checkOwner(GroupLog group) {
    for (GroupLog other : groups.values()) {
      simulator.check(
          other.equals(group) || other.owned.and(group.owned).isEmpty(),
          () ->
              "groups "
                  + group.id
                  + " and "
                  + other.id
                  + " own "
                  + Descriptions.of(other.owned.and(group.owned)));
    }
    ownedKeys(group).forEach(entry -> timeline.of(entry.key()));
    for (KeyRange part : group.owned.parts()) {
      for (KeyHistory history : timeline.of(part)) {
        VersionedValue stored = group.state.keySpace().newest(history.key);
        simulator.check(
            history.isLeftBy(
                history.changes.size() - 1, stored == null || stored.isTombstone() ? null : stored),
            () ->
                "without an event, group "
                    + group.id
                    + " has "
                    + Descriptions.of(stored)
                    + " for "
                    + history.versions.getLast());
      }
    }
  }

  /** Returns what is unfinished: keys without an owner, or a transaction that is not applied. */
  public Optional<String> unfinished() {
    KeyRanges owned =
        groups.values().stream().map(group -> group.owned).reduce(KeyRanges.NONE, KeyRanges::or);
    return owned.isAll()
        ? decided.values().stream().findFirst().map(left -> "not applied: " + left.version())
        : Optional.of("no group owns " + Descriptions.of(owned.complement()));
  }
}
