package io.raftkv.application.lock;

import io.raftkv.application.api.Refusal;
import io.raftkv.application.api.WriteReply;
import io.raftkv.application.api.kv.KeyValueStore;
import io.raftkv.application.api.kv.LeaseReply;
import io.raftkv.application.api.kv.Leases;
import io.raftkv.application.api.kv.OrderedTransaction;
import io.raftkv.application.api.kv.OrderedTransaction.Operation;
import io.raftkv.application.api.kv.OrderedTxnReply;
import io.raftkv.application.api.kv.OrderedTxnReply.Result;
import io.raftkv.application.api.lock.LockReply;
import io.raftkv.application.api.lock.Locks;
import io.raftkv.application.api.lock.Locks.Acquired;
import io.raftkv.application.api.lock.Locks.Contender;
import io.raftkv.application.api.lock.Locks.Queue;
import io.raftkv.application.api.lock.Locks.Request;
import io.raftkv.application.api.watch.WatchSignal;
import io.raftkv.application.api.watch.Watches;
import io.raftkv.application.lock.LockQueueReader.Reading;
import io.raftkv.application.port.Scheduler;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.Comparison.Operand;
import io.raftkv.domain.command.Comparison.Relation;
import io.raftkv.domain.command.Outcome;
import io.raftkv.domain.command.Precondition;
import io.raftkv.domain.command.TxnTree.Condition;
import io.raftkv.domain.command.TxnTree.Lifetime;
import io.raftkv.domain.command.TxnTree.Write;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.mvcc.KeyChange.Kind;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * A request for a lock, from its contender's first write until it is first.
 *
 * <p>Each request writes the contender's key, even if it exists. So the key's last revision tells
 * which request was the last one with this lease. Only that request may remove the key. If it has
 * not created the key, it removes it only behind another contender: its write may have been held
 * up, while a later request with this lease got the lock.
 *
 * <p>The write also finds out whether the queue is empty, so that a free lock needs no read.
 */
final class LockAttempt extends LockQueueWaiter<Acquired> {
  private static final Set<Kind> REMOVALS = Set.of(Kind.DELETE, Kind.EXPIRE);

  /** The number of times that a write with an unknown outcome is repeated, and a removal. */
  private static final int REPEATS_MAX = 10;

  private final Request request;
  private Leases.@Nullable Held granted;
  private CompletableFuture<?> renewal = CompletableFuture.completedFuture(null);
  private long lease;
  private long token;
  private long written; // the revision of this request's write; 0 before it
  private int repeats;
  private volatile boolean isSettled = true;
  private boolean left;
  private @Nullable Contender kept; // this contender, if it was first when it was to leave

  LockAttempt(KeyValueStore store, Watches watches, Scheduler scheduler, Request request) {
    super(store, watches, scheduler, request.name(), request.waitTimeout());
    this.request = request;
    this.lease = request.lease();
  }

  private Key key() {
    return Locks.key(request.name(), lease);
  }

  @Override
  void start() {
    if (lease == Leases.ANY_ID) {
      await(store.leases().grant(request.timeToLive(), lease), this::granted);
    } else {
      join();
    }
  }

  private void granted(LeaseReply<Leases.Held> reply) {
    switch (reply) {
      case LeaseReply.Done<Leases.Held>(Leases.Held held) -> {
        granted = held;
        lease = held.id();
        renewLater(held);
        if (isCancelled()) {
          leave();
        } else {
          join();
        }
      }
      case LeaseReply.Failed<Leases.Held>(WriteReply.Refused(Refusal why)) ->
          refuse(why, this::start);
      case LeaseReply.Failed<Leases.Held>(WriteReply why) -> fail(new LockReply.Failed<>(why));
    }
  }

  private void renewLater(Leases.Held held) {
    Duration pause = held.timeToLive().dividedBy(3);
    renewal =
        later(
            pause,
            () -> {
              if (!isOver()) {
                var _ = store.leases().renew(lease); // the watch of the key shows if it has ended
                renewLater(held);
              }
            });
  }

  /** Writes the contender's key, at the end of the queue if it does not exist yet. */
  private void join() {
    Key key = key();
    KeyRange itself = KeyRange.of(key);
    Command.Put put =
        new Command.Put(key, request.value(), Command.NO_DEADLINE, Precondition.NONE, lease);
    Write rewrite =
        new Write.Rewrite(key, request.value(), new Lifetime(Command.NO_DEADLINE, lease));
    OrderedTransaction rejoin =
        new OrderedTransaction(
            List.of(KeyLocks.hasLease(key, lease)),
            List.of(new Operation.Write(rewrite)),
            List.of());
    List<Operation> create = new ArrayList<>();
    if (!isDivided()) {
      Condition isEmpty =
          new Condition(reader.span(), Relation.EQUAL, new Operand.CreateRevision(0));
      create.add(
          new Operation.Nested(new OrderedTransaction(List.of(isEmpty), List.of(), List.of())));
    }
    create.add(new Operation.Write(new Write.Put(put)));
    await(
        store.txn(
            new OrderedTransaction(
                List.of(KeyLocks.is(key, 0)),
                create,
                List.of(new Operation.Read(itself, false, 1, false), new Operation.Nested(rejoin))),
            null),
        this::joined);
  }

  private void joined(OrderedTxnReply reply) {
    switch (reply) {
      case OrderedTxnReply.Done done
          when done.chosen().results().getLast() instanceof Result.Nested(var rejoin)
              && !rejoin.succeeded() ->
          fail(LockReply.keyInUse());
      case OrderedTxnReply.Done(long revision, OrderedTxnReply.Chosen chosen) -> {
        written = revision;
        token =
            chosen.results().getFirst() instanceof Result.Read read
                ? read.entries().getFirst().versioned().createRevision()
                : revision;
        if (isCancelled()) {
          leave();
        } else if (chosen.results().getFirst() instanceof Result.Nested(var wasEmpty)
            && wasEmpty.succeeded()
            && !isDivided()) {
          win(new Contender(key(), lease, token, written, request.value()));
        } else {
          readQueue();
        }
      }
      case OrderedTxnReply.Unread _ -> retry(this::join);
      case OrderedTxnReply.Failed(WriteReply.Unknown why) -> {
        isSettled = false;
        // A repetition finds the key if the write was applied. So it reveals the outcome.
        if (repeats++ < REPEATS_MAX) {
          retry(this::join);
        } else {
          fail(new LockReply.Failed<>(why));
        }
      }
      case OrderedTxnReply.Failed(WriteReply.Refused(Refusal why)) -> refuse(why, this::join);
      case OrderedTxnReply.Failed(WriteReply.Applied applied)
          when granted != null && applied.outcome() instanceof Outcome.LeaseNotFound ->
          fail(new LockReply.Lost<>()); // the caller does not know this lease
      case OrderedTxnReply.Failed(WriteReply why) -> fail(new LockReply.Failed<>(why));
      case OrderedTxnReply.Invalid invalid -> throw new IllegalStateException(invalid.toString());
    }
  }

  @Override
  public boolean isSettled() {
    return isSettled;
  }

  @Override
  void seen(Queue queue) {
    List<Contender> contenders = queue.contenders();
    int position = positionIn(contenders);
    if (position < 0) {
      fail(new LockReply.Lost<>());
    } else if (position == 0) {
      win(contenders.getFirst());
    } else if (isLate()) {
      remove(
          () ->
              complete(
                  kept == null
                      ? new LockReply.Taken<>(contenders.getFirst())
                      : new LockReply.Done<>(new Acquired(kept, null))));
    } else {
      watch(KeyRange.of(contenders.get(position - 1).key()), REMOVALS, queue.revision());
      watch(KeyRange.of(key()), REMOVALS, queue.revision());
    }
  }

  /** Returns the position of this request's contender, from 0; -1 if it has gone. */
  private int positionIn(List<Contender> contenders) {
    for (int position = 0; position < contenders.size(); position++) {
      if (contenders.get(position).lease() == lease && contenders.get(position).token() == token) {
        return position;
      }
    }
    return -1;
  }

  private void win(Contender self) {
    if (granted == null) {
      complete(new LockReply.Done<>(new Acquired(self, null)));
      return;
    }
    await(
        store.leases().renew(lease), // the client gets the full time
        reply -> {
          if (isCancelled()) {
            leave();
            return;
          }
          switch (reply) {
            case LeaseReply.Done<Leases.Held>(Leases.Held held) ->
                complete(new LockReply.Done<>(new Acquired(self, held)));
            case LeaseReply.Failed<Leases.Held>(WriteReply.Refused(Refusal why)) ->
                refuse(why, this::readQueue);
            case LeaseReply.Failed<Leases.Held> _ -> fail(new LockReply.Lost<>());
          }
        });
  }

  /** Fails the request. A contender with a lease of the caller can continue at another node. */
  @Override
  void fail(LockReply<Acquired> why) {
    boolean isRefused =
        why instanceof LockReply.Failed<Acquired>(WriteReply.Refused _)
            || why instanceof LockReply.Unwatched<Acquired>(WatchSignal.Refused _);
    if (isRefused && granted == null && !isLate() && !isCancelled()) {
      complete(why);
    } else {
      super.fail(why);
    }
  }

  @Override
  void leave() {
    remove(() -> {});
  }

  private boolean keepsPlace() {
    return request.keepsPlace() && granted == null;
  }

  private void remove(Runnable then) {
    renewal.cancel(false);
    if (left || keepsPlace() || (granted == null && written == 0)) {
      then.run();
      return;
    }
    left = true;
    repeats = 0;
    repeatRemoval(then);
  }

  private void repeatRemoval(Runnable then) {
    await(
        granted == null ? removeKey() : revokeLease(),
        isDone -> {
          if (isDone || repeats++ == REPEATS_MAX) {
            then.run(); // at the latest, the key leaves with its lease
          } else {
            retry(() -> repeatRemoval(then));
          }
        });
  }

  private CompletableFuture<Boolean> removeKey() {
    if (written != token) {
      return reader
          .read()
          .thenCompose(
              reading ->
                  reading instanceof Reading.Read(Queue queue)
                      ? removeWaiter(queue.contenders())
                      : CompletableFuture.completedFuture(false));
    }
    return store
        .delete(key(), new Precondition.RevisionIn(List.of(written)), null)
        .thenApply(LockAttempt::isDecided);
  }

  private CompletableFuture<Boolean> removeWaiter(List<Contender> contenders) {
    int position = positionIn(contenders);
    kept = position == 0 ? contenders.getFirst() : null;
    if (position <= 0 || contenders.get(position).revision() != written) {
      return CompletableFuture.completedFuture(true);
    }
    KeyRange itself = KeyRange.of(key());
    Contender before = contenders.get(position - 1);
    List<Condition> stillWaits =
        List.of(
            new Condition(itself, Relation.EQUAL, new Operand.ModRevision(written)),
            KeyLocks.is(before.key(), before.token()));
    Operation delete = new Operation.Write(new Write.Delete(itself));
    return store
        .txn(new OrderedTransaction(stillWaits, List.of(delete), List.of()), null)
        .thenApply(
            reply -> reply instanceof OrderedTxnReply.Done done && done.chosen().succeeded());
  }

  private CompletableFuture<Boolean> revokeLease() {
    return store
        .leases()
        .revoke(lease)
        .thenApply(
            reply ->
                !(reply instanceof LeaseReply.Failed<Leases.Ended>(WriteReply why))
                    || isDecided(why));
  }

  private static boolean isDecided(WriteReply reply) {
    return !(reply instanceof WriteReply.Refused || reply instanceof WriteReply.Unknown);
  }
}
