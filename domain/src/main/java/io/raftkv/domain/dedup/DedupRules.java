package io.raftkv.domain.dedup;

import io.raftkv.domain.access.AuthContext;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.Outcome;
import io.raftkv.domain.command.RequestId;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** The rules for deduplication: how a retried request is recognised, and which outcome it gets. */
public final class DedupRules {
  private DedupRules() {}

  /**
   * Returns the name under which a client's requests are remembered. The sender's id keeps them
   * apart from those of other users.
   */
  public static String clientOf(@Nullable AuthContext sender, RequestId id) {
    return sender == null ? id.client() : sender.actor().userId() + "/" + id.client();
  }

  /** Returns the user in a name that {@link #clientOf} has made; null if it has none. */
  static @Nullable UUID userOf(String client) {
    int end = client.indexOf('/');
    try {
      return end < 0 ? null : UUID.fromString(client.substring(0, end));
    } catch (IllegalArgumentException _) {
      return null; // snapshots do not check the form of the id
    }
  }

  /** Works as {@link RequestId#isSingleUse}, for a name that {@link #clientOf} has made. */
  static boolean isSingleUse(String client, long sequence) {
    return sequence == 1 && RequestId.isSingleUse(client.substring(client.indexOf('/') + 1), 1);
  }

  /** Returns whether the request belongs in the {@link UuidTable}. */
  public static boolean isUuid(String client, long sequence, long fingerprint) {
    return fingerprint != RequestId.NO_FINGERPRINT && isSingleUse(client, sequence);
  }

  /** Returns whether two requests with one id and these fingerprints can be the same. */
  static boolean mayBeRetry(long first, long second) {
    return first == second
        || first == RequestId.NO_FINGERPRINT
        || second == RequestId.NO_FINGERPRINT;
  }

  /** Returns the outcome of a command whose id has had this outcome before. */
  public static Outcome outcomeOfRetry(Command command, Outcome known) {
    return known instanceof Outcome.RequestForgotten
            || (command instanceof Command.KeyCommand retry && fits(retry, known))
        ? known
        : new Outcome.RequestIdReused();
  }

  /** Returns whether the command can have this outcome. */
  private static boolean fits(Command.KeyCommand command, Outcome outcome) {
    int failed =
        outcome instanceof Outcome.PreconditionFailed first ? first.change() : Integer.MAX_VALUE;
    return switch (command) {
      case Command.SparingLocks(Command.KeyCommand inner) -> fits(inner, outcome);
      case Command.Put _ -> outcome instanceof Outcome.Written || failed == 0;
      case Command.Delete _ -> outcome instanceof Outcome.Deleted || failed == 0;
      case Command.SetDeadline _ ->
          outcome instanceof Outcome.DeadlineSet || outcome instanceof Outcome.KeyNotFound;
      case Command.Batch(var changes) ->
          outcome instanceof Outcome.BatchApplied applied
              ? applied.versions().size() == changes.size()
              : failed < changes.size();
      case Command.Txn txn ->
          outcome instanceof Outcome.TxnApplied(_, boolean succeeded, var effects)
              && effects.size() == (succeeded ? txn.then() : txn.otherwise()).size();
      case Command.DeleteRange _ ->
          outcome instanceof Outcome.RangeDeleted || outcome instanceof Outcome.TooManyKeys;
      case Command.OrderedTxn txn ->
          outcome instanceof Outcome.OrderedTxnApplied(_, var path, var effects)
              ? txn.branches().fits(path, effects.size())
              : outcome instanceof Outcome.KeyNotFound || outcome instanceof Outcome.TooManyKeys;
    };
  }

  /**
   * Returns whether a retry must get the same outcome again, and not have anything applied. More
   * commands complete a deletion that has left keys.
   */
  public static boolean isFinal(Outcome outcome) {
    return outcome instanceof Outcome.Remembered
        && !(outcome instanceof Outcome.RangeDeleted deleted && deleted.next() != null);
  }
}
