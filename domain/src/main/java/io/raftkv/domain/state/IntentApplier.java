package io.raftkv.domain.state;

import io.raftkv.domain.changelog.ChangeEvent;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.Outcome;
import io.raftkv.domain.command.Precondition;
import io.raftkv.domain.command.TwoPhaseCommand;
import io.raftkv.domain.dedup.ClientTable;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.Value;
import io.raftkv.domain.mvcc.KeyEntry;
import io.raftkv.domain.ownership.IntentTable;
import io.raftkv.domain.ownership.ShardOwnership;
import io.raftkv.domain.shard.Mutation;
import io.raftkv.domain.shard.ShardEntry;
import io.raftkv.domain.shard.TxnIntent;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;

/**
 * Applies one step of two-phase commit for a transaction over several shards. Apply thread only.
 */
final class IntentApplier {
  /** The greatest number of open intents. Every write of the group is compared with them. */
  private static final int INTENTS_MAX = 1_000;

  /** The longest pause. One that seems longer began by a wrong clock, and does not count. */
  private static final long PAUSE_MILLIS_MAX = 60_000;

  private static final Outcome REFUSED = new Outcome.ShardCommandRejected();

  private final ShardOwnership ownership;
  private final IntentTable intents;
  private final KeyApplier keys;
  private final ClientTable clientTable;
  private boolean hasRevision;

  IntentApplier(ShardOwnership ownership, KeyApplier keys, ClientTable clientTable) {
    this.ownership = ownership;
    this.intents = ownership.intents();
    this.keys = keys;
    this.clientTable = clientTable;
  }

  Outcome apply(TwoPhaseCommand step) {
    return switch (step) {
      case TwoPhaseCommand.Prepare prepare -> prepare(prepare);
      case TwoPhaseCommand.Commit commit -> commit(commit);
      case TwoPhaseCommand.Resolve resolve -> resolve(resolve);
      case TwoPhaseCommand.RecordOutcome recordOutcome -> recordOutcome(recordOutcome);
      case TwoPhaseCommand.Forget(UUID id) -> {
        TxnIntent intent = intents.find(id);
        if (intent != null && intent.isCommitted()) {
          intents.remove(intent);
        }
        yield done();
      }
      case TwoPhaseCommand.PausePrepares(long millis) -> {
        intents.pauseUntil(
            millis <= 0 ? 0 : clientTable.nowMillis() + Math.min(millis, PAUSE_MILLIS_MAX));
        yield new Outcome.ShardCommandApplied(intents.gate().granted(), !intents.open().isEmpty());
      }
    };
  }

  private Outcome done() {
    return new Outcome.ShardCommandApplied(keys.revision(), false);
  }

  private Outcome prepare(TwoPhaseCommand.Prepare prepare) {
    long pauseLeft = intents.gate().pausedUntilMillis() - clientTable.nowMillis();
    if (ownership.isUndivided() // the group of a new shard has no keys yet
        || (pauseLeft > 0 && pauseLeft <= PAUSE_MILLIS_MAX)
        || intents.open().size() >= INTENTS_MAX
        || intents.find(prepare.id()) != null
        || !prepare.keys().parts().stream().allMatch(ownership::isFree)) {
      return new Outcome.WrongShard();
    }
    intents.add(new TxnIntent(prepare.id(), prepare.primary(), prepare.keys(), List.of()));
    keys.journal().prepared(prepare.id());
    intents.replace(new ShardEntry.PrepareGate(intents.gate().granted() + 1, 0));
    return done();
  }

  private Outcome commit(TwoPhaseCommand.Commit commit) {
    TxnIntent intent = intents.find(commit.id());
    if (intent == null || intent.isCommitted()) {
      return REFUSED;
    }
    TwoPhaseCommand.RecordedOutcome recorded = commit.recorded();
    if (recorded != null && isRemembered(recorded)) {
      return REFUSED; // another request has used the id meanwhile
    }
    if (recorded != null && !hasRoomFor(recorded)) {
      return new Outcome.TooManyClients();
    }
    commit.primaryWrites().forEach(this::applyMutation);
    var _ = keys.journal().endIntent(commit.id());
    List<Long> secondaries =
        commit.secondaryWrites().stream()
            .filter(part -> !part.mutations().isEmpty())
            .map(TxnIntent.ShardWrites::group)
            .toList();
    if (!secondaries.isEmpty()) {
      keys.journal().add(new ChangeEvent.Committed(commit.id(), secondaries));
    }
    intents.remove(intent);
    if (!commit.secondaryWrites().isEmpty()) {
      intents.add(
          new TxnIntent(intent.id(), intent.primary(), intent.keys(), commit.secondaryWrites()));
    }
    if (recorded != null) {
      remember(recorded, recorded.outcome().at(keys.revision()));
    }
    return done();
  }

  private Outcome resolve(TwoPhaseCommand.Resolve resolve) {
    TxnIntent intent = intents.find(resolve.id());
    if (intent == null) {
      return new Outcome.ShardCommandApplied(0, false);
    }
    if (intent.isCommitted()) {
      return REFUSED;
    }
    resolve.mutations().forEach(this::applyMutation);
    long prepared = keys.journal().endIntent(resolve.id());
    if (!resolve.mutations().isEmpty()) {
      keys.journal().add(new ChangeEvent.Resolved(resolve.id(), prepared));
    }
    intents.remove(intent);
    return done();
  }

  private Outcome recordOutcome(TwoPhaseCommand.RecordOutcome step) {
    TwoPhaseCommand.RecordedOutcome recorded = step.recorded();
    if (!ownership.owns(step.keys().parts())) {
      return new Outcome.WrongShard();
    }
    if (!hasRoomFor(recorded)) {
      return new Outcome.TooManyClients();
    }
    if (!isRemembered(recorded)) {
      remember(recorded, recorded.outcome());
    }
    return done();
  }

  private boolean isRemembered(TwoPhaseCommand.RecordedOutcome request) {
    return clientTable.recall(request.client(), request.sequence(), request.fingerprint()) != null;
  }

  private boolean hasRoomFor(TwoPhaseCommand.RecordedOutcome request) {
    return clientTable.hasRoomFor(request.client(), request.sequence(), request.fingerprint());
  }

  private void remember(TwoPhaseCommand.RecordedOutcome request, Outcome outcome) {
    clientTable.remember(request.client(), request.sequence(), request.fingerprint(), outcome);
  }

  /** Applies a mutation. A key whose lease has ended since the decision has left with the lease. */
  private void applyMutation(Mutation mutation) {
    List<KeyEntry> found = new ArrayList<>();
    keys.keySpace().scan(mutation.range(), Long.MAX_VALUE, false, found::add);
    if (mutation instanceof Mutation.Put(Key key, Value value, long deadlineMillis, long lease)
        && !keys.lacksLease(lease)) {
      Value kept = found.isEmpty() ? Value.EMPTY : found.getFirst().versioned().value();
      beginRevision();
      var _ =
          keys.write(
              new Command.Put(
                  key, value == null ? kept : value, deadlineMillis, Precondition.NONE, lease));
    } else if (!found.isEmpty()) {
      beginRevision();
      found.forEach(keys::delete);
    }
  }

  private void beginRevision() {
    if (!hasRevision) {
      hasRevision = true;
      keys.beginRevision();
    }
  }
}
