package io.raftkv.application.visit;

import io.raftkv.domain.command.ClaimStep;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.key.KeyRanges;
import io.raftkv.domain.shard.Arrival;
import java.util.List;

/**
 * A question about the group of a shard, to a node that has a replica of it.
 *
 * @param shard the id of the shard
 */
public record Visit(long shard, Question question) {
  /** A question. */
  public sealed interface Question
      permits Request,
          Recall,
          AskHolds,
          AskLeased,
          EndCopy,
          Step,
          TakeClaim,
          AmendDirectory,
          ImageVisit,
          WatchVisit,
          SurveyVisit {}

  /**
   * Asks to do the call at the group, as one of its own clients.
   *
   * @param nextAttempt the first attempt to move keys that the sender's table does not know. A
   *     group that has taken part in it refuses a write with an id. 0 if the sender does not tell
   */
  public record Request(Sender sender, StoreCall call, long nextAttempt) implements Question {
    /** Creates a request that does not depend on the sender's table. */
    public Request(Sender sender, StoreCall call) {
      this(sender, call, 0);
    }
  }

  /**
   * Asks for the outcome of a client's request.
   *
   * @param attempt the move after which the group could no longer apply the request. A replica that
   *     has not come so far catches up first
   */
  public record Recall(String client, long sequence, long attempt) implements Question {}

  /** Asks whether the group serves the keys. */
  public record AskHolds(KeyRange keys) implements Question {}

  /**
   * Asks for keys that are attached to a lease.
   *
   * @param lease the id of the lease; 0 for all leases
   */
  public record AskLeased(long lease, KeyRanges within, int keysAtMost) implements Question {}

  /** Asks to end the copy of a lease that has ended. */
  public record EndCopy(Arrival.LeaseCopy lease) implements Question {}

  /**
   * Asks to bring the group's directory up to this revision of the first group's. The reply is
   * {@code Holds}, and says whether the group has reached the revision.
   */
  public record AmendDirectory(long revision) implements Question {}

  /** Asks to apply a command of the store itself. */
  public record Step(Command.Internal command) implements Question {}

  /**
   * Asks to claim keys for a transaction, and to send them.
   *
   * @param leases the leases of which the group needs copies for the transaction
   */
  public record TakeClaim(ClaimStep.Take take, List<Long> leases) implements Question {
    /** Keeps its own copy of the list. */
    public TakeClaim {
      leases = List.copyOf(leases);
    }
  }
}
