package io.raftkv.application.access;

import io.raftkv.application.admission.CallerShards;
import io.raftkv.application.api.Caller;
import io.raftkv.application.api.Deadlines;
import io.raftkv.application.api.WriteReply;
import io.raftkv.application.api.kv.ChangesReply;
import io.raftkv.application.api.kv.HistoryReply;
import io.raftkv.application.api.kv.KeyValueStore;
import io.raftkv.application.api.kv.KvRequest;
import io.raftkv.application.api.kv.Leases;
import io.raftkv.application.api.kv.OrderedTransaction;
import io.raftkv.application.api.kv.OrderedTxnReply;
import io.raftkv.application.api.kv.PageQuery;
import io.raftkv.application.api.kv.PageReply;
import io.raftkv.application.api.kv.RangeDeletion;
import io.raftkv.application.api.kv.RangeDeletionReply;
import io.raftkv.application.api.kv.Transaction;
import io.raftkv.application.api.kv.TxnReply;
import io.raftkv.domain.access.AccessPolicy;
import io.raftkv.domain.access.Action;
import io.raftkv.domain.access.Authors;
import io.raftkv.domain.access.Decision;
import io.raftkv.domain.access.Denial;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.KeyAccess;
import io.raftkv.domain.command.Precondition;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.key.KeyRanges;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The key-value store as one caller may see it.
 *
 * <p>A write is authorized here. If the auth state has changed by the time the write is applied,
 * the state machine authorizes the write again. A read is authorized before it starts. If this node
 * has applied a change of the auth state meanwhile, the read is authorized again afterwards.
 *
 * <p>A linearizable read waits for everything that was acknowledged before it. So it obeys every
 * revocation that was acknowledged before it, at any node.
 */
record AuthorizingStore(KeyValueStore store, Caller caller, UserAuth access)
    implements KeyValueStore {
  private static final String NO_LONGER_VISIBLE = "you may no longer read all of its keys";

  @Override
  public <R> CompletableFuture<R> execute(KvRequest<R> request) {
    Denial why = authorize(request);
    return why == null ? forward(request) : CompletableFuture.completedFuture(request.denied(why));
  }

  /**
   * Returns why the caller may not make the request, and audits that; null if the caller may. The
   * switch must have no default, so that a new kind of request does not compile without a rule.
   */
  private @Nullable Denial authorize(KvRequest<?> request) {
    return switch (request) {
      case KvRequest.Get get -> denial(caller, Action.READ_KEYS, get.key());
      case KvRequest.History history -> denial(caller, Action.READ_KEYS, history.key());
      case KvRequest.Scan _,
          KvRequest.ListChanges _,
          KvRequest.ReadRevision _,
          KvRequest.ListSizes _ ->
          roleDenial(Action.READ_KEYS);
      case KvRequest.Put put -> changeDenial(put.put().key(), put.put().precondition());
      case KvRequest.Delete delete -> changeDenial(delete.key(), delete.precondition());
      case KvRequest.Batch batch -> batchDenial(batch.changes());
      case KvRequest.SetTimeToLive set -> denial(caller, Action.WRITE_KEYS, set.key());
      case KvRequest.Txn txn -> denial(caller, txn.transaction().accesses());
      case KvRequest.OrderedTxn txn -> denial(caller, txn.transaction().accesses());
      case KvRequest.DeleteRange delete -> deletionDenial(delete.deletion());
      case KvRequest.Compact _ -> denial(Action.COMPACT, access.decide(caller, Action.COMPACT));
      case KvRequest.CompactAll _, KvRequest.BumpRevision _ -> roleDenial(Action.COMPACT);
    };
  }

  /** Sends an authorized request on, limited to the caller's keys and leases. Checks the reply. */
  private <R> CompletableFuture<R> forward(KvRequest<R> request) {
    return switch (request) {
      case KvRequest.Get get ->
          request.futureOf(
              get, store.execute(get).thenApply(reply -> rechecked(get, get.key(), reply)));
      case KvRequest.History history ->
          request.futureOf(
              history,
              store
                  .execute(history)
                  .thenApply(reply -> rechecked(history, history.key(), named(reply))));
      case KvRequest.Scan scan -> request.futureOf(scan, scanReadable(scan.query()));
      case KvRequest.ListChanges list -> request.futureOf(list, listReadable(list));
      case KvRequest.ReadRevision read ->
          request.futureOf(
              read,
              store
                  .execute(read.withRanges(parts(caller.rights().readable(), read.ranges())))
                  .thenCompose(reply -> rechecked(read, reply)));
      case KvRequest.ListSizes list ->
          request.futureOf(
              list,
              store
                  .execute(list.withRanges(parts(caller.rights().readable(), list.ranges())))
                  .thenCompose(reply -> rechecked(list, reply)));
      case KvRequest.Put put -> request.futureOf(put, forwardPut(put));
      case KvRequest.Delete delete ->
          request.futureOf(delete, audited(delete, delete.key(), store.execute(delete)));
      case KvRequest.Batch batch -> request.futureOf(batch, forwardBatch(batch));
      case KvRequest.SetTimeToLive set ->
          request.futureOf(set, audited(set, set.key(), store.execute(set)));
      case KvRequest.Txn txn ->
          request.futureOf(
              txn, withLeases(txn).thenApply(reply -> rechecked(txn.transaction(), reply)));
      case KvRequest.OrderedTxn txn ->
          request.futureOf(
              txn, withLeases(txn).thenApply(reply -> rechecked(txn.transaction(), reply)));
      case KvRequest.DeleteRange delete -> request.futureOf(delete, deleteWritable(delete));
      case KvRequest.Compact compact ->
          request.futureOf(
              compact,
              store
                  .execute(compact)
                  .thenCompose(reply -> retriedForOwner(compact, reply))
                  .thenApply(this::auditedCompaction));
      case KvRequest.CompactAll all ->
          request.futureOf(all, store.execute(all).thenApply(this::auditedCompaction));
      case KvRequest.BumpRevision bump ->
          request.futureOf(bump, store.execute(bump).thenApply(this::auditedCompaction));
    };
  }

  private @Nullable Denial roleDenial(Action action) {
    return denial(action, AccessPolicy.decide(caller.rights(), action));
  }

  /**
   * Returns why the caller may not change the key. A precondition reveals something about the key.
   */
  private @Nullable Denial changeDenial(Key key, Precondition precondition) {
    Denial why = denial(caller, Action.WRITE_KEYS, key);
    return why == null && !precondition.equals(Precondition.NONE)
        ? denial(caller, Action.READ_KEYS, key)
        : why;
  }

  private @Nullable Denial batchDenial(List<Command.Change> changes) {
    for (Command.Change change : changes) {
      Denial why = changeDenial(change.key(), change.precondition());
      if (why != null) {
        return why;
      }
    }
    return null;
  }

  /** Returns why the caller may not delete ranges, or may not read their previous values. */
  private @Nullable Denial deletionDenial(RangeDeletion deletion) {
    Denial why = roleDenial(Action.WRITE_KEYS);
    return why == null && deletion.previousBytes() != 0
        ? denial(caller, writable(deletion).stream().map(KeyAccess::toRead))
        : why;
  }

  private @Nullable Denial denial(Action action, Decision decision) {
    return decision instanceof Decision.Denied(Denial why) ? denied(action, null, why) : null;
  }

  private @Nullable Denial denial(Caller who, Action action, Key key) {
    return AccessPolicy.decide(who.rights(), action, key) instanceof Decision.Denied(Denial why)
        ? denied(action, key, why)
        : null;
  }

  private @Nullable Denial denial(Caller who, Stream<KeyAccess> accesses) {
    Iterator<KeyAccess> each = accesses.iterator();
    while (each.hasNext()) {
      KeyAccess keyAccess = each.next();
      if (AccessPolicy.decide(who.rights(), keyAccess.action(), keyAccess.range())
          instanceof Decision.Denied(Denial why)) {
        return denied(keyAccess.action(), keyAccess.range().soleKey(), why);
      }
    }
    return null;
  }

  /**
   * Records a denial in the audit log, and returns it. The key is null unless there is just one.
   */
  private Denial denied(Action action, @Nullable Key key, Denial why) {
    access.audit().denied(caller, Auditor.word(action), key == null ? "" : key.utf8(), why);
    return why;
  }

  /** Records a denial in the audit log if the state machine denies the write. */
  private <R> CompletableFuture<R> audited(
      KvRequest.Write<R> write, @Nullable Key key, CompletableFuture<R> future) {
    return future.thenApply(
        reply -> {
          if (write.failure(reply) instanceof WriteReply.Denied(Denial why)) {
            denied(Action.WRITE_KEYS, key, why);
          }
          return reply;
        });
  }

  private WriteReply auditedCompaction(WriteReply reply) {
    if (reply instanceof WriteReply.Denied(Denial why)) {
      denied(Action.COMPACT, null, why);
    }
    return reply;
  }

  private <R> CompletableFuture<R> withLeases(KvRequest.Write<R> write) {
    return new LeaseAccess(store.leases(), caller, access.tenants(), access.random())
        .attach(write.leases(), missing -> store.execute(missing.replacedIn(write)), write::failed);
  }

  private CompletableFuture<WriteReply> forwardPut(KvRequest.Put request) {
    Command.Put put = request.put();
    return audited(
        request,
        put.key(),
        put.lease() == Command.NO_LEASE ? store.execute(request) : withLeases(request));
  }

  private CompletableFuture<WriteReply> forwardBatch(KvRequest.Batch batch) {
    List<Command.Change> changes = batch.changes();
    return changes.isEmpty()
        ? store.execute(batch)
        : audited(batch, changes.getFirst().key(), withLeases(batch));
  }

  /** Deletes those keys of the ranges that the caller may change. */
  private CompletableFuture<RangeDeletionReply> deleteWritable(KvRequest.DeleteRange delete) {
    RangeDeletion deletion = delete.deletion();
    return audited(
            delete, null, store.deleteRange(deletion.withRanges(writable(deletion)), delete.id()))
        .thenApply(reply -> rechecked(deletion, reply));
  }

  private List<KeyRange> writable(RangeDeletion deletion) {
    return parts(caller.rights().writable(), deletion.ranges());
  }

  /** Scans those keys of the ranges that the caller may read. */
  private CompletableFuture<PageReply> scanReadable(PageQuery query) {
    return store
        .scan(query.withRanges(parts(caller.rights().readable(), query.ranges())))
        .thenCompose(reply -> rechecked(new KvRequest.Scan(query), reply));
  }

  private CompletableFuture<ChangesReply> listReadable(KvRequest.ListChanges list) {
    return store
        .execute(list.withRanges(parts(caller.rights().readable(), list.ranges())))
        .thenApply(reply -> reply instanceof ChangesReply.Rows rows ? named(rows) : reply)
        .thenCompose(reply -> rechecked(list, reply));
  }

  private static List<KeyRange> parts(KeyRanges allowed, List<KeyRange> ranges) {
    List<KeyRange> parts = new ArrayList<>();
    ranges.forEach(range -> parts.addAll(allowed.intersect(range)));
    return parts;
  }

  private ChangesReply named(ChangesReply.Rows rows) {
    Authors authors = access.authors();
    return rows.map(
        row -> row.named(id -> access.visibleName(caller, authors.user(id)), authors::apiKey));
  }

  private HistoryReply named(HistoryReply reply) {
    Authors authors = access.authors();
    return reply instanceof HistoryReply.Events events
        ? events.named(id -> access.visibleName(caller, authors.user(id)), authors::apiKey)
        : reply;
  }

  private <R> R rechecked(KvRequest.Read<R> read, Key key, R reply) {
    if (access.callers().isCurrent(caller)) {
      return reply;
    }
    Denial why =
        switch (access.callers().refreshed(caller)) {
          case CallerRevalidator.Refreshed.Rejected(Denial gone) ->
              denied(Action.READ_KEYS, key, gone);
          case CallerRevalidator.Refreshed.Valid(Caller now) -> denial(now, Action.READ_KEYS, key);
        };
    return why == null ? reply : read.denied(why);
  }

  /** Scans again if the auth state has changed, because the first result may show too much. */
  private <R> CompletableFuture<R> rechecked(KvRequest.Read<R> read, R reply) {
    return access.callers().isCurrent(caller)
        ? CompletableFuture.completedFuture(reply)
        : switch (access.callers().refreshed(caller)) {
          case CallerRevalidator.Refreshed.Rejected(Denial gone) ->
              CompletableFuture.completedFuture(read.denied(denied(Action.READ_KEYS, null, gone)));
          case CallerRevalidator.Refreshed.Valid(Caller now) ->
              access.authorizing(now).execute(read);
        };
  }

  private RangeDeletionReply rechecked(RangeDeletion deletion, RangeDeletionReply reply) {
    return reply instanceof RangeDeletionReply.Done done
            && !done.previous().isEmpty()
            && laterDenial(writable(deletion).stream().map(KeyAccess::toRead)) != null
        ? new RangeDeletionReply.Done(done.revision(), done.keys(), List.of(), false)
        : reply;
  }

  private TxnReply rechecked(Transaction transaction, TxnReply reply) {
    if (reply instanceof TxnReply.Failed(WriteReply.Denied(Denial why))) {
      denied(Action.WRITE_KEYS, null, why);
    }
    return reply instanceof TxnReply.Done done && laterDenial(transaction.reads()) != null
        ? new TxnReply.Unread(done.revision(), NO_LONGER_VISIBLE)
        : reply;
  }

  private OrderedTxnReply rechecked(OrderedTransaction transaction, OrderedTxnReply reply) {
    if (reply instanceof OrderedTxnReply.Failed(WriteReply.Denied(Denial why))) {
      denied(Action.WRITE_KEYS, null, why);
      return reply;
    }
    boolean onlyReads = transaction.onlyReads(); // then no state machine has authorized it
    Denial lost = laterDenial(onlyReads ? transaction.accesses() : transaction.reads());
    if (lost == null || !(reply instanceof OrderedTxnReply.Done(long revision, var _))) {
      return reply;
    }
    return onlyReads
        ? new OrderedTxnReply.Failed(new WriteReply.Denied(lost))
        : new OrderedTxnReply.Unread(revision, NO_LONGER_VISIBLE);
  }

  /**
   * Returns why the caller may no longer do one of the reads, if the auth state has changed since
   * the first check. The state machine authorizes only what a command contains.
   */
  private @Nullable Denial laterDenial(Stream<KeyAccess> reads) {
    if (access.callers().isCurrent(caller)) {
      return null;
    }
    List<KeyAccess> accesses = reads.toList();
    if (accesses.isEmpty()) {
      return null;
    }
    return switch (access.callers().refreshed(caller)) {
      case CallerRevalidator.Refreshed.Rejected(Denial gone) -> gone;
      case CallerRevalidator.Refreshed.Valid(Caller now) -> denial(now, accesses.stream());
    };
  }

  /**
   * Retries the compaction of a user's own shard if the auth state has changed meanwhile. The state
   * machine then authorizes it again, and does not know whose shard it is.
   */
  private CompletableFuture<WriteReply> retriedForOwner(
      KvRequest.Compact compact, WriteReply reply) {
    return reply instanceof WriteReply.Denied
            && !access.callers().isCurrent(caller)
            && access.callers().refreshed(caller)
                instanceof CallerRevalidator.Refreshed.Valid(Caller now)
            && new CallerShards(now, access.shards()).mayCompact()
        ? access.authorizing(now).execute(compact)
        : CompletableFuture.completedFuture(reply);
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
