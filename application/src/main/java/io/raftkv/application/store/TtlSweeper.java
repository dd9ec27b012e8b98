package io.raftkv.application.store;

import io.raftkv.application.api.WriteReply;
import io.raftkv.application.clock.StoreClock;
import io.raftkv.application.clock.StoreTime;
import io.raftkv.application.log.GroupCommit;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.Outcome;
import io.raftkv.domain.state.StateMachine;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

/**
 * Proposes the removal of expired keys. A key is removed when the proposal is applied, never by a
 * replica's own clock. Only the leader proposes, so that replicas do not repeat the same work.
 *
 * <p>After a restore, the first proposal may name no key. The restored state needs the timestamp of
 * this proposal before it can serve. So does a group without writes, in order to forget old
 * requests: only entries move the replicated time, and a full table refuses new requests.
 */
public final class TtlSweeper {
  private static final int KEYS_PER_COMMAND = 1_000;

  /** The size of the keys after which a command is full. Every log takes entries of 1 MiB. */
  private static final long BYTES_PER_COMMAND = 256 << 10;

  /** The time for which old requests wait for some other entry. */
  private static final long FORGET_DELAY_MILLIS = 5_000;

  private final StateMachine stateMachine;
  private final GroupCommit groupCommit;
  private final DeadlineCorrection correction;
  private final StoreTime time;
  private final BooleanSupplier leads;
  private CompletableFuture<?> underWay = CompletableFuture.completedFuture(null);

  /**
   * Creates a sweeper that compares the deadlines in the state with the clock.
   *
   * @param leads whether this node leads or stands alone; must not block
   */
  public TtlSweeper(
      StateMachine stateMachine,
      GroupCommit groupCommit,
      InstantSource clock,
      BooleanSupplier leads) {
    this.stateMachine = stateMachine;
    this.groupCommit = groupCommit;
    this.correction = new DeadlineCorrection(stateMachine, groupCommit);
    this.time = StoreTime.of(clock);
    this.leads = leads;
  }

  /**
   * Proposes the removal of all keys that are due, if this node leads and no earlier proposal is in
   * progress. One thread calls this method at regular intervals. Does not block.
   *
   * @return completes when every proposal has its outcome, or at once if there is none
   */
  public CompletableFuture<?> sweep() {
    if (isIdle()) {
      correction.forget();
      return underWay;
    }
    StoreClock.Expiry now = time.expiry();
    boolean isLeader = leads.getAsBoolean();
    var _ = correction.note(now); // also while a proposal waits
    if (underWay.isDone()) {
      underWay = CompletableFuture.allOf(propose(), correction.propose(now.millis(), isLeader));
    }
    return underWay;
  }

  private boolean isIdle() {
    return stateMachine.deadlines().isEmpty() && !needsTimestamp();
  }

  private boolean needsTimestamp() {
    return stateMachine.view().restored()
        || (stateMachine.requestBytes() > 0
            && stateMachine.hasExpiredRequests(time.expiry().millis() - FORGET_DELAY_MILLIS));
  }

  /** Proposes one command, and then more for as long as each is full. For any thread. */
  public CompletableFuture<?> propose() {
    if (isIdle() || !leads.getAsBoolean()) {
      return CompletableFuture.completedFuture(null);
    }
    // Copies of keys that move, and keys with an intent, cannot expire now. They must not fill the
    // command.
    List<Command.ExpiredKey> due =
        stateMachine
            .deadlines()
            .due(
                correction.note(time.expiry()),
                KEYS_PER_COMMAND,
                BYTES_PER_COMMAND,
                stateMachine.ownership()::isFree);
    if (due.isEmpty() && !needsTimestamp()) {
      return CompletableFuture.completedFuture(null);
    }
    CompletableFuture<WriteReply> reply = groupCommit.submit(new Command.Expire(due));
    return due.size() < KEYS_PER_COMMAND
            && due.stream().mapToLong(one -> one.key().size()).sum() < BYTES_PER_COMMAND
        ? reply
        : reply.thenCompose(
            ended ->
                ended instanceof WriteReply.Applied(Outcome.Expired gone) && gone.keys() > 0
                    ? propose()
                    : CompletableFuture.completedFuture(null));
  }
}
