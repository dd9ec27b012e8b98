package io.raftkv.application.access;

import io.raftkv.application.api.Caller;
import io.raftkv.application.api.Deadlines;
import io.raftkv.application.api.KeyValueStore;
import io.raftkv.application.api.Leases;
import io.raftkv.application.api.OrderedTransaction;
import io.raftkv.application.api.OrderedTxnReply;
import io.raftkv.application.api.PageQuery;
import io.raftkv.application.api.PageReply;
import io.raftkv.application.api.RangeDeletion;
import io.raftkv.application.api.RangeDeletionReply;
import io.raftkv.application.api.ReadConsistency;
import io.raftkv.application.api.ReadFailure;
import io.raftkv.application.api.ReadReply;
import io.raftkv.application.api.Transaction;
import io.raftkv.application.api.TxnReply;
import io.raftkv.application.api.WriteReply;
import io.raftkv.domain.access.AccessPolicy;
import io.raftkv.domain.access.Action;
import io.raftkv.domain.access.Decision;
import io.raftkv.domain.access.Denial;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.KeyAccess;
import io.raftkv.domain.command.Precondition;
import io.raftkv.domain.command.RequestId;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.key.KeyRanges;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The key-value store as one caller may see it.
 *
 * <p>A write is judged here. If the directory has changed by the time the write is applied, the
 * state machine judges the write again. A read is judged before it starts. If this node has applied
 * a change of the directory meanwhile, the read is judged again afterwards.
 *
 * <p>A linearizable read waits for everything that was acknowledged before it. So it obeys every
 * revocation that was acknowledged before it, at any node.
 */
final class AuthorizingStore implements KeyValueStore {
  private static final String NO_LONGER_VISIBLE = "you may no longer read all of its keys";

  private final KeyValueStore store;
  private final Caller caller;
  private final UserAuth access;

  AuthorizingStore(KeyValueStore store, Caller caller, UserAuth access) {
    this.store = store;
    this.caller = caller;
    this.access = access;
  }

  private @Nullable Denial denial(Caller who, Action action, Key key) {
    return AccessPolicy.decide(who.rights(), action, key) instanceof Decision.Denied(Denial why)
        ? denied(action, key.utf8(), why)
        : null;
  }

  /** Records a denial in the audit log, and returns it. */
  private Denial denied(Action action, String key, Denial why) {
    access.audit().denied(caller, Auditor.word(action), key, why);
    return why;
  }

  private static CompletableFuture<WriteReply> denied(Denial why) {
    return CompletableFuture.completedFuture(new WriteReply.Denied(why));
  }

  private CompletableFuture<WriteReply> audited(CompletableFuture<WriteReply> reply, Key key) {
    return reply.thenApply(ended -> audited(ended, key));
  }

  /** Records a denial in the audit log if the state machine denies the write. */
  private WriteReply audited(WriteReply ended, Key key) {
    if (ended instanceof WriteReply.Denied(Denial why)) {
      denied(Action.WRITE_KEYS, key.utf8(), why);
    }
    return ended;
  }

  /** Returns why the caller may not make the change. Its precondition tells about the key. */
  private @Nullable Denial denial(Command.Change change) {
    Denial why = denial(caller, Action.WRITE_KEYS, change.key());
    return why == null && !change.precondition().equals(Precondition.NONE)
        ? denial(caller, Action.READ_KEYS, change.key())
        : why;
  }

  private @Nullable Denial denial(Caller who, Stream<KeyAccess> needs) {
    Iterator<KeyAccess> each = needs.iterator();
    while (each.hasNext()) {
      KeyAccess need = each.next();
      if (AccessPolicy.decide(who.rights(), need.action(), need.range())
          instanceof Decision.Denied(Denial why)) {
        Key sole = need.range().soleKey();
        return denied(need.action(), sole == null ? "" : sole.utf8(), why);
      }
    }
    return null;
  }

  @Override
  public CompletableFuture<WriteReply> put(Command.Put put, @Nullable RequestId id) {
    Denial why = denial(put);
    if (why != null) {
      return denied(why);
    }
    return put.lease() == Command.NO_LEASE
        ? audited(store.put(put, id), put.key())
        : attaching(
                Stream.of(put.lease()),
                missing -> store.put(missing.replacedIn(put), id),
                refused -> refused)
            .thenApply(ended -> audited(ended, put.key()));
  }

  private <T> CompletableFuture<T> attaching(
      Stream<Long> leases,
      Function<MissingLeases, CompletableFuture<T>> write,
      Function<WriteReply, T> failed) {
    return new LeaseAccess(store.leases(), caller, access.tenants()).attach(leases, write, failed);
  }

  @Override
  public CompletableFuture<WriteReply> delete(
      Key key, Precondition precondition, @Nullable RequestId id) {
    Denial why = denial(new Command.Delete(key, precondition));
    return why == null ? audited(store.delete(key, precondition, id), key) : denied(why);
  }

  @Override
  public CompletableFuture<WriteReply> batch(List<Command.Change> changes, @Nullable RequestId id) {
    for (Command.Change change : changes) {
      Denial why = denial(change);
      if (why != null) {
        return denied(why);
      }
    }
    return changes.isEmpty()
        ? store.batch(changes, id)
        : attaching(
                leases(changes.stream()),
                missing -> store.batch(missing.replacedIn(changes), id),
                refused -> refused)
            .thenApply(ended -> audited(ended, changes.getFirst().key()));
  }

  private static Stream<Long> leases(Stream<Command.Change> changes) {
    return changes
        .map(change -> change instanceof Command.Put put ? put.lease() : Command.NO_LEASE)
        .filter(lease -> lease != Command.NO_LEASE);
  }

  /**
   * Deletes the keys of the ranges that the caller may change. To get their previous values, it
   * must be able to read them.
   */
  @Override
  public CompletableFuture<RangeDeletionReply> deleteRange(
      RangeDeletion deletion, @Nullable RequestId id) {
    if (AccessPolicy.decide(caller.rights(), Action.WRITE_KEYS)
        instanceof Decision.Denied(Denial why)) {
      return CompletableFuture.completedFuture(stopped(why, 0));
    }
    List<KeyRange> ranges = parts(caller.rights().writable(), deletion.ranges());
    Denial unseen =
        deletion.previousBytes() == 0
            ? null
            : denial(caller, ranges.stream().map(KeyAccess::toRead));
    return unseen != null
        ? CompletableFuture.completedFuture(
            new RangeDeletionReply.Stopped(0, new WriteReply.Denied(unseen)))
        : store
            .deleteRange(deletion.withRanges(ranges), id)
            .thenApply(
                ended ->
                    ended
                            instanceof
                            RangeDeletionReply.Stopped(long keys, WriteReply.Denied(Denial why))
                        ? stopped(why, keys)
                        : ended);
  }

  private RangeDeletionReply stopped(Denial why, long keys) {
    return new RangeDeletionReply.Stopped(
        keys, new WriteReply.Denied(denied(Action.WRITE_KEYS, "", why)));
  }

  @Override
  public CompletableFuture<TxnReply> txn(Transaction transaction, @Nullable RequestId id) {
    Denial denial = denial(caller, transaction.needs());
    if (denial != null) {
      return CompletableFuture.completedFuture(new TxnReply.Failed(new WriteReply.Denied(denial)));
    }
    Command.Txn command = transaction.command();
    return attaching(
            leases(Stream.concat(command.then().stream(), command.otherwise().stream())),
            missing -> store.txn(missing.replacedIn(transaction), id),
            TxnReply.Failed::new)
        .thenApply(
            ended ->
                switch (ended) {
                  case TxnReply.Failed(WriteReply.Denied(Denial why)) ->
                      new TxnReply.Failed(
                          new WriteReply.Denied(denied(Action.WRITE_KEYS, "", why)));
                  case TxnReply.Done(long revision, boolean _, var _)
                      when laterDenial(transaction.reads()) != null ->
                      new TxnReply.Unread(revision, NO_LONGER_VISIBLE);
                  default -> ended;
                });
  }

  /**
   * Returns why the caller may no longer do one of the reads, if the directory has changed since it
   * was judged. The state machine judges only what a command contains.
   */
  private @Nullable Denial laterDenial(Stream<KeyAccess> reads) {
    if (access.callers().isCurrent(caller)) {
      return null;
    }
    List<KeyAccess> needs = reads.toList();
    if (needs.isEmpty()) {
      return null;
    }
    return switch (access.callers().refreshed(caller)) {
      case CallerRevalidator.Refreshed.Rejected(Denial gone) -> gone;
      case CallerRevalidator.Refreshed.Valid(Caller now) -> denial(now, needs.stream());
    };
  }

  @Override
  public CompletableFuture<OrderedTxnReply> txn(
      OrderedTransaction transaction, @Nullable RequestId id) {
    Denial denial = denial(caller, transaction.needs());
    return denial != null
        ? CompletableFuture.completedFuture(
            new OrderedTxnReply.Failed(new WriteReply.Denied(denial)))
        : attaching(
                transaction.leases(),
                missing -> store.txn(missing.replacedIn(transaction), id),
                OrderedTxnReply.Failed::new)
            .thenApply(ended -> judgedAgain(transaction, ended));
  }

  private OrderedTxnReply judgedAgain(OrderedTransaction transaction, OrderedTxnReply ended) {
    if (ended instanceof OrderedTxnReply.Failed(WriteReply.Denied(Denial why))) {
      return new OrderedTxnReply.Failed(new WriteReply.Denied(denied(Action.WRITE_KEYS, "", why)));
    }
    boolean onlyReads = transaction.onlyReads(); // then no state machine has judged it
    Denial lost = laterDenial(onlyReads ? transaction.needs() : transaction.reads());
    if (lost == null || !(ended instanceof OrderedTxnReply.Done(long revision, var _))) {
      return ended;
    }
    return onlyReads
        ? new OrderedTxnReply.Failed(new WriteReply.Denied(lost))
        : new OrderedTxnReply.Unread(revision, NO_LONGER_VISIBLE);
  }

  @Override
  public CompletableFuture<WriteReply> compact(long revision) {
    return new GuardedHistory(store, caller, access).compact(revision);
  }

  @Override
  public CompletableFuture<WriteReply> leapAhead(long above) {
    return new GuardedHistory(store, caller, access).leapAhead(above);
  }

  @Override
  public CompletableFuture<WriteReply> setTimeToLive(
      Key key, @Nullable Duration timeToLive, @Nullable RequestId id) {
    Denial why = denial(caller, Action.WRITE_KEYS, key);
    return why == null ? audited(store.setTimeToLive(key, timeToLive, id), key) : denied(why);
  }

  @Override
  public CompletableFuture<ReadReply> get(Key key, ReadConsistency consistency) {
    return read(key, () -> store.get(key, consistency));
  }

  @Override
  public CompletableFuture<ReadReply> getAt(Key key, long revision, ReadConsistency consistency) {
    return read(key, () -> store.getAt(key, revision, consistency));
  }

  /** Starts a read. */
  private interface Read {
    CompletableFuture<ReadReply> begin();
  }

  private CompletableFuture<ReadReply> read(Key key, Read read) {
    Denial why = denial(caller, Action.READ_KEYS, key);
    return why == null
        ? read.begin().thenApply(reply -> rejudged(key, reply))
        : CompletableFuture.completedFuture(new ReadFailure.Denied(why));
  }

  private ReadReply rejudged(Key key, ReadReply reply) {
    if (access.callers().isCurrent(caller)) {
      return reply;
    }
    Denial why =
        switch (access.callers().refreshed(caller)) {
          case CallerRevalidator.Refreshed.Rejected(Denial gone) ->
              denied(Action.READ_KEYS, key.utf8(), gone);
          case CallerRevalidator.Refreshed.Valid(Caller now) -> denial(now, Action.READ_KEYS, key);
        };
    return why == null ? reply : new ReadFailure.Denied(why);
  }

  @Override
  public CompletableFuture<PageReply> scan(PageQuery query) {
    Decision decision = AccessPolicy.decide(caller.rights(), Action.READ_KEYS);
    return decision instanceof Decision.Denied(Denial why)
        ? CompletableFuture.completedFuture(deniedPage(why))
        : store
            .scan(query.withRanges(parts(caller.rights().readable(), query.ranges())))
            .thenCompose(reply -> rejudged(query, reply));
  }

  private static List<KeyRange> parts(KeyRanges allowed, List<KeyRange> ranges) {
    List<KeyRange> parts = new ArrayList<>();
    ranges.forEach(range -> parts.addAll(allowed.intersect(range)));
    return parts;
  }

  /** Scans again if the directory has changed, because the first result may show too much. */
  private CompletableFuture<PageReply> rejudged(PageQuery query, PageReply reply) {
    return access.callers().isCurrent(caller)
        ? CompletableFuture.completedFuture(reply)
        : switch (access.callers().refreshed(caller)) {
          case CallerRevalidator.Refreshed.Rejected(Denial gone) ->
              CompletableFuture.completedFuture(deniedPage(gone));
          case CallerRevalidator.Refreshed.Valid(Caller now) -> access.guarded(now).scan(query);
        };
  }

  private PageReply deniedPage(Denial why) {
    return new ReadFailure.Denied(denied(Action.READ_KEYS, "", why));
  }

  @Override
  public Deadlines deadlines() {
    return store.deadlines();
  }

  @Override
  public Leases leases() {
    return new AuthorizingLeases(store.leases(), caller, access, KeyRanges.ALL);
  }
}
