package io.raftkv.domain.command;

import io.raftkv.domain.BatchFormat;
import io.raftkv.domain.key.KeyRanges;
import io.raftkv.domain.shard.Mutation;
import io.raftkv.domain.shard.TxnIntent;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * A step of a transaction over several shards, which is committed in two phases.
 *
 * <p>The transaction prepares a {@link TxnIntent} in each group, in its primary group first. A
 * {@link Commit} in the primary's log is the decision. It succeeds only while the primary has the
 * intent, so anybody can abort the transaction by resolving that intent without mutations.
 */
public sealed interface TwoPhaseCommand {
  /**
   * Prepares an intent on the keys. The outcome is {@code WrongShard} if some are not here, or not
   * free. This step must never be sent twice: it would revive a transaction that was aborted.
   */
  record Prepare(UUID id, long primary, KeyRanges keys) implements TwoPhaseCommand {}

  /**
   * Commits the transaction in its primary group. It is refused if the transaction was aborted.
   *
   * @param primaryWrites the mutations of the primary, which are applied now
   * @param secondaryWrites the mutations of all other groups that have an intent
   * @param recorded the outcome to remember for retries; null if the request has no id
   */
  record Commit(
      UUID id,
      List<Mutation> primaryWrites,
      List<TxnIntent.ShardWrites> secondaryWrites,
      @Nullable RecordedOutcome recorded)
      implements TwoPhaseCommand {
    public Commit {
      primaryWrites = List.copyOf(primaryWrites);
      secondaryWrites = List.copyOf(secondaryWrites);
    }
  }

  /**
   * The outcome of a client's request.
   *
   * @param client the name under which the client's requests are remembered
   * @param fingerprint as in {@link RequestId}
   */
  record RecordedOutcome(String client, long sequence, Outcome outcome, long fingerprint) {
    public boolean hasFingerprint() {
      return fingerprint != RequestId.NO_FINGERPRINT;
    }

    private RecordedOutcome withoutFingerprint() {
      return new RecordedOutcome(client, sequence, outcome, RequestId.NO_FINGERPRINT);
    }
  }

  /**
   * Applies the mutations and frees the keys. If the intent is gone, nothing happens, and the
   * outcome has the number 0 in place of a revision. The step is refused in the primary group of a
   * committed transaction.
   */
  record Resolve(UUID id, List<Mutation> mutations) implements TwoPhaseCommand {
    public Resolve {
      mutations = List.copyOf(mutations);
    }
  }

  /** Drops the record of a committed transaction, once all other groups have resolved it. */
  record Forget(UUID id) implements TwoPhaseCommand {}

  /**
   * Refuses to prepare intents for this time; 0 ends a pause. The outcome has the number of all
   * intents so far, and tells whether some are still open.
   */
  record PausePrepares(long millis) implements TwoPhaseCommand {}

  /**
   * Remembers the outcome of a deletion that other groups have completed, so that this group
   * refuses its late {@linkplain Fence#partOf parts}. The step needs no intent. The outcome is
   * {@code WrongShard} if some of the keys are not here.
   */
  record RecordOutcome(KeyRanges keys, RecordedOutcome recorded) implements TwoPhaseCommand {}

  /** Returns the number of mutations that the step applies; at least 1. */
  default int writes() {
    return switch (this) {
      case Commit commit -> Math.max(1, commit.primaryWrites().size());
      case Resolve resolve -> Math.max(1, resolve.mutations().size());
      default -> 1;
    };
  }

  /** Returns the {@link BatchFormat} that the step needs. */
  default int format() {
    return BatchFormat.thirteenthIf(
        switch (this) {
          case RecordOutcome step -> step.recorded().hasFingerprint();
          case Commit(_, _, _, RecordedOutcome recorded) ->
              recorded != null && recorded.hasFingerprint();
          default -> false;
        });
  }

  /** Returns this step without the fingerprint of its request. */
  default TwoPhaseCommand withoutFingerprint() {
    return switch (this) {
      case RecordOutcome(var keys, var recorded) ->
          new RecordOutcome(keys, recorded.withoutFingerprint());
      case Commit(var id, var own, var others, RecordedOutcome recorded) when recorded != null ->
          new Commit(id, own, others, recorded.withoutFingerprint());
      default -> this;
    };
  }

  /** Returns the approximate size in memory and in the log, in bytes. */
  default int approximateBytes() {
    return 64
        + switch (this) {
          case Prepare prepare -> bytes(prepare.keys());
          case RecordOutcome recordOutcome -> 128 + bytes(recordOutcome.keys());
          case Commit commit ->
              128
                  + Mutation.approximateBytes(commit.primaryWrites())
                  + commit.secondaryWrites().stream()
                      .mapToInt(shardWrites -> Mutation.approximateBytes(shardWrites.mutations()))
                      .sum();
          case Resolve resolve -> Mutation.approximateBytes(resolve.mutations());
          case Forget _, PausePrepares _ -> 0;
        };
  }

  private static int bytes(KeyRanges keys) {
    return keys.parts().stream().mapToInt(part -> 16 + part.boundBytes()).sum();
  }
}
