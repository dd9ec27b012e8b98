package io.raftkv.domain.state;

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
  private static final int CLAIMS_MAX = 1_000;

  /** The longest pause. One that seems longer began by a wrong clock, and does not count. */
  private static final long PAUSE_MILLIS_MAX = 60_000;

  private static final Outcome REFUSED = new Outcome.ShardCommandRejected();

  private final ShardOwnership territory;
  private final IntentTable claims;
  private final KeyApplier keys;
  private final ClientTable requests;
  private boolean hasRevision;

  IntentApplier(ShardOwnership territory, KeyApplier keys, ClientTable requests) {
    this.territory = territory;
    this.claims = territory.claims();
    this.keys = keys;
    this.requests = requests;
  }

  Outcome apply(TwoPhaseCommand step) {
    return switch (step) {
      case TwoPhaseCommand.Prepare take -> take(take);
      case TwoPhaseCommand.Commit commit -> commit(commit);
      case TwoPhaseCommand.Resolve settle -> settle(settle);
      case TwoPhaseCommand.RecordOutcome remember -> remember(remember);
      case TwoPhaseCommand.Forget(UUID id) -> {
        TxnIntent claim = claims.find(id);
        if (claim != null && claim.isCommitted()) {
          claims.remove(claim);
        }
        yield done();
      }
      case TwoPhaseCommand.PausePrepares(long millis) -> {
        claims.pauseUntil(
            millis <= 0 ? 0 : requests.nowMillis() + Math.min(millis, PAUSE_MILLIS_MAX));
        yield new Outcome.ShardCommandApplied(claims.gate().granted(), !claims.open().isEmpty());
      }
    };
  }

  private Outcome done() {
    return new Outcome.ShardCommandApplied(keys.revision(), false);
  }

  private Outcome take(TwoPhaseCommand.Prepare take) {
    long pauseLeft = claims.gate().pausedUntilMillis() - requests.nowMillis();
    if (territory.isUndivided() // the group of a new shard has no keys yet
        || (pauseLeft > 0 && pauseLeft <= PAUSE_MILLIS_MAX)
        || claims.open().size() >= CLAIMS_MAX
        || claims.find(take.id()) != null
        || !take.keys().parts().stream().allMatch(territory::isFree)) {
      return new Outcome.WrongShard();
    }
    claims.add(new TxnIntent(take.id(), take.home(), take.keys(), List.of()));
    claims.replace(new ShardEntry.PrepareGate(claims.gate().granted() + 1, 0));
    return done();
  }

  private Outcome commit(TwoPhaseCommand.Commit commit) {
    TxnIntent claim = claims.find(commit.id());
    if (claim == null || claim.isCommitted()) {
      return REFUSED;
    }
    TwoPhaseCommand.RecordedOutcome answer = commit.answer();
    if (answer != null && requests.recall(answer.client(), answer.sequence()) != null) {
      return REFUSED; // another request has used the id meanwhile
    }
    if (answer != null && !requests.hasRoomFor(answer.client())) {
      return new Outcome.TooManyClients();
    }
    commit.own().forEach(this::make);
    claims.remove(claim);
    if (!commit.owed().isEmpty()) {
      claims.add(new TxnIntent(claim.id(), claim.home(), claim.keys(), commit.owed()));
    }
    if (answer != null) {
      requests.remember(answer.client(), answer.sequence(), answer.outcome().at(keys.revision()));
    }
    return done();
  }

  private Outcome settle(TwoPhaseCommand.Resolve settle) {
    TxnIntent claim = claims.find(settle.id());
    if (claim == null) {
      return new Outcome.ShardCommandApplied(0, false);
    }
    if (claim.isCommitted()) {
      return REFUSED;
    }
    settle.edits().forEach(this::make);
    claims.remove(claim);
    return done();
  }

  private Outcome remember(TwoPhaseCommand.RecordOutcome step) {
    TwoPhaseCommand.RecordedOutcome answer = step.answer();
    if (!territory.holds(step.keys().parts())) {
      return new Outcome.WrongShard();
    }
    if (!requests.hasRoomFor(answer.client())) {
      return new Outcome.TooManyClients();
    }
    if (requests.recall(answer.client(), answer.sequence()) == null) {
      requests.remember(answer.client(), answer.sequence(), answer.outcome());
    }
    return done();
  }

  /** Applies a mutation. A key whose lease has ended since the decision has left with the lease. */
  private void make(Mutation edit) {
    List<KeyEntry> found = new ArrayList<>();
    keys.keySpace().scan(edit.range(), Long.MAX_VALUE, false, found::add);
    if (edit instanceof Mutation.Put(Key key, Value value, long deadlineMillis, long lease)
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
