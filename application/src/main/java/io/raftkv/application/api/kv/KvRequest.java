package io.raftkv.application.api.kv;

import io.raftkv.application.api.Refusal;
import io.raftkv.application.api.WriteReply;
import io.raftkv.domain.access.Denial;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.Precondition;
import io.raftkv.domain.command.RequestId;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A request to the {@link KeyValueStore}: one operation with its arguments.
 *
 * <p>Requests also travel between nodes, so a record may only gain components, at its end.
 *
 * @param <R> the type of the reply
 */
public sealed interface KvRequest<R> {
  /** Returns the reply that says that the node did not take this request. */
  R refused(Refusal why);

  /** Returns the reply that says that the caller may not make this request. */
  R denied(Denial why);

  /** Returns why the node did not take this request; null if the reply says something else. */
  @Nullable Refusal refusal(R reply);

  /**
   * Gives a reply the type that this request promises. A {@code switch} over requests needs this,
   * because the compiler does not learn {@code R} from a {@code case}.
   *
   * @param matched this request, as the {@code case} has bound it
   */
  @SuppressWarnings("unchecked") // a request has one type of reply, so S is R
  default <S> R replyOf(KvRequest<S> matched, S reply) {
    return (R) reply;
  }

  /** Works as {@link #replyOf}, for a future reply. Returns the same future. */
  @SuppressWarnings("unchecked") // as in replyOf
  default <S> CompletableFuture<R> futureOf(KvRequest<S> matched, CompletableFuture<S> reply) {
    return (CompletableFuture<R>) reply;
  }

  /** A request that reads keys. */
  sealed interface Read<R> extends KvRequest<R> {
    /** Returns how fresh the reply has to be. */
    ReadConsistency consistency();

    /** Returns the time at which the keys are read, as in {@link PageQuery}; 0 for none. */
    default long atMillis() {
      return 0;
    }

    /** Returns the same read as a linearizable one. */
    Read<R> linearizable();

    /** Returns the failure as a reply to this read. */
    R failed(ReadFailure why);

    @Override
    default R refused(Refusal why) {
      return failed(new ReadFailure.Refused(why));
    }

    @Override
    default R denied(Denial why) {
      return failed(new ReadFailure.Denied(why));
    }

    @Override
    default @Nullable Refusal refusal(R reply) {
      return reply instanceof ReadFailure.Refused(Refusal why) ? why : null;
    }
  }

  /** A request that may change keys. */
  sealed interface Write<R> extends KvRequest<R> {
    /** Returns the id by which a retry is recognised; null if the request has none. */
    default @Nullable RequestId id() {
      return null;
    }

    /** Returns the same write under another id. A write that takes no id stays as it is. */
    @SuppressWarnings("unchecked") // the new write has the class of this one
    default Write<R> withId(RequestId other) {
      Write<?> write =
          switch (this) {
            case Put(var put, _) -> new Put(put, other);
            case Delete(var key, var precondition, _) -> new Delete(key, precondition, other);
            case Batch(var changes, _) -> new Batch(changes, other);
            case SetTimeToLive(var key, var time, _) -> new SetTimeToLive(key, time, other);
            case Txn(var transaction, _) -> new Txn(transaction, other);
            case OrderedTxn(var transaction, _) -> new OrderedTxn(transaction, other);
            case DeleteRange(var deletion, _) -> new DeleteRange(deletion, other);
            case Maintenance _ -> this;
          };
      return (Write<R>) write;
    }

    /** Returns the leases to which the request attaches keys. */
    default Stream<Long> leases() {
      return Stream.empty();
    }

    /** Returns the reply to this write if its command ended without results, like this. */
    R failed(WriteReply why);

    /** Undoes {@link #failed}. Returns null if the reply was not made that way. */
    @Nullable WriteReply failure(R reply);

    @Override
    default R refused(Refusal why) {
      return failed(new WriteReply.Refused(why));
    }

    @Override
    default R denied(Denial why) {
      return failed(new WriteReply.Denied(why));
    }

    @Override
    default @Nullable Refusal refusal(R reply) {
      return failure(reply) instanceof WriteReply.Refused(Refusal why) ? why : null;
    }
  }

  /** A write that has no results besides the reply to its command. */
  sealed interface PlainWrite extends Write<WriteReply> {
    @Override
    default WriteReply failed(WriteReply why) {
      return why;
    }

    @Override
    default WriteReply failure(WriteReply reply) {
      return reply;
    }
  }

  /** A write that acts on the whole store. It names no key. */
  sealed interface Maintenance extends PlainWrite {}

  /**
   * Reads a key at a revision, or at a time.
   *
   * @param atMillis as in {@link PageQuery}
   * @param retained as in {@link PageQuery}
   */
  record Get(Key key, long revision, ReadConsistency consistency, long atMillis, boolean retained)
      implements Read<ReadReply> {
    /** Stands for the current revision. */
    public static final long NOW = -1;

    public Get {
      revision = atMillis == 0 ? revision : PageQuery.BY_TIME;
    }

    /** Creates a read that obeys compactions, unless it has a time. */
    public Get(Key key, long revision, ReadConsistency consistency, long atMillis) {
      this(key, revision, consistency, atMillis, false);
    }

    /** Creates a read at a revision. */
    public Get(Key key, long revision, ReadConsistency consistency) {
      this(key, revision, consistency, 0);
    }

    @Override
    public Get linearizable() {
      return consistency == ReadConsistency.LINEARIZABLE
          ? this
          : new Get(key, revision, ReadConsistency.LINEARIZABLE, atMillis, retained);
    }

    @Override
    public ReadReply failed(ReadFailure why) {
      return why;
    }
  }

  /** Reads a page of keys. */
  record Scan(PageQuery query) implements Read<PageReply> {
    @Override
    public ReadConsistency consistency() {
      return query.consistency();
    }

    @Override
    public long atMillis() {
      return query.atMillis();
    }

    @Override
    public Scan linearizable() {
      return new Scan(query.withConsistency(ReadConsistency.LINEARIZABLE));
    }

    @Override
    public PageReply failed(ReadFailure why) {
      return why;
    }
  }

  /** Reads the changes of a key. */
  record History(Key key, long before, int limit, ReadConsistency consistency)
      implements Read<HistoryReply> {
    @Override
    public History linearizable() {
      return new History(key, before, limit, ReadConsistency.LINEARIZABLE);
    }

    @Override
    public HistoryReply failed(ReadFailure why) {
      return why;
    }
  }

  /**
   * Lists the revisions that have changed keys of the ranges, the newest first.
   *
   * @param sinceMillis the time of the oldest revision to list
   * @param keysMin the fewest keys of a row, unless it is a bulk deletion
   * @param withVersions whether small rows have their keys' versions, which saves a {@link
   *     ReadRevision} for each
   */
  record ListChanges(
      List<KeyRange> ranges,
      ChangesReply.Position before,
      long sinceMillis,
      int keysMin,
      int limit,
      ReadConsistency consistency,
      @Nullable ChangeSelection only,
      boolean withVersions)
      implements Read<ChangesReply> {
    public ListChanges {
      ranges = List.copyOf(ranges);
    }

    /** Creates a request for rows without versions. */
    public ListChanges(
        List<KeyRange> ranges,
        ChangesReply.Position before,
        long sinceMillis,
        int keysMin,
        int limit,
        ReadConsistency consistency,
        @Nullable ChangeSelection only) {
      this(ranges, before, sinceMillis, keysMin, limit, consistency, only, false);
    }

    /** Asks only for some changes. */
    public ListChanges withOnly(@Nullable ChangeSelection other) {
      return new ListChanges(
          ranges, before, sinceMillis, keysMin, limit, consistency, other, withVersions);
    }

    public ListChanges withRanges(List<KeyRange> others) {
      return new ListChanges(
          others, before, sinceMillis, keysMin, limit, consistency, only, withVersions);
    }

    public ListChanges withBefore(ChangesReply.Position other) {
      return new ListChanges(
          ranges, other, sinceMillis, keysMin, limit, consistency, only, withVersions);
    }

    @Override
    public ListChanges linearizable() {
      return new ListChanges(
          ranges,
          before,
          sinceMillis,
          keysMin,
          limit,
          ReadConsistency.LINEARIZABLE,
          only,
          withVersions);
    }

    @Override
    public ChangesReply failed(ReadFailure why) {
      return why;
    }
  }

  /**
   * Reads what one revision has changed in the ranges, with the versions before and after.
   *
   * @param group the group that has made the revision, as in {@link ChangesReply.Position}
   * @param offset the {@code next} of the previous part; 0 at first
   */
  record ReadRevision(List<KeyRange> ranges, long group, long revision, long offset)
      implements Read<RevisionReply> {
    public ReadRevision {
      ranges = List.copyOf(ranges);
    }

    public ReadRevision withRanges(List<KeyRange> others) {
      return new ReadRevision(others, group, revision, offset);
    }

    @Override
    public ReadConsistency consistency() {
      return ReadConsistency.LINEARIZABLE;
    }

    @Override
    public ReadRevision linearizable() {
      return this;
    }

    @Override
    public RevisionReply failed(ReadFailure why) {
      return why;
    }
  }

  /**
   * Lists a page of sizes, without reading or sending the values.
   *
   * @param limit the most keys or changes to examine, at least 1
   * @param history the place from which to list old versions; null for the existing keys
   */
  record ListSizes(
      List<KeyRange> ranges,
      int limit,
      ReadConsistency consistency,
      SizesReply.@Nullable Place history)
      implements Read<SizesReply> {
    public ListSizes {
      ranges = List.copyOf(ranges);
    }

    /** Creates a request for the existing keys. */
    public ListSizes(List<KeyRange> ranges, int limit, ReadConsistency consistency) {
      this(ranges, limit, consistency, null);
    }

    public ListSizes withRanges(List<KeyRange> others) {
      return new ListSizes(others, limit, consistency, history);
    }

    public ListSizes at(SizesReply.Place place) {
      return new ListSizes(ranges, limit, consistency, place);
    }

    /** Returns the scan of the same existing keys. */
    public PageQuery query(long valueBytes) {
      return new PageQuery(ranges, 0, false, limit, valueBytes, consistency);
    }

    @Override
    public ListSizes linearizable() {
      return new ListSizes(ranges, limit, ReadConsistency.LINEARIZABLE, history);
    }

    @Override
    public SizesReply failed(ReadFailure why) {
      return why;
    }
  }

  /** Writes a key. */
  record Put(Command.Put put, @Nullable RequestId id) implements PlainWrite {
    @Override
    public Stream<Long> leases() {
      return put.lease() == Command.NO_LEASE ? Stream.empty() : Stream.of(put.lease());
    }
  }

  /** Deletes a key. */
  record Delete(Key key, Precondition precondition, @Nullable RequestId id) implements PlainWrite {}

  /** Makes several changes at once. */
  record Batch(List<Command.Change> changes, @Nullable RequestId id) implements PlainWrite {
    public Batch {
      changes = List.copyOf(changes);
    }

    @Override
    public Stream<Long> leases() {
      return leasesOf(changes.stream());
    }
  }

  /** Changes how long a key lives. */
  record SetTimeToLive(Key key, @Nullable Duration timeToLive, @Nullable RequestId id)
      implements PlainWrite {}

  /** Runs a transaction. */
  record Txn(Transaction transaction, @Nullable RequestId id) implements Write<TxnReply> {
    @Override
    public Stream<Long> leases() {
      Command.Txn command = transaction.command();
      return leasesOf(Stream.concat(command.then().stream(), command.otherwise().stream()));
    }

    @Override
    public TxnReply failed(WriteReply why) {
      return new TxnReply.Failed(why);
    }

    @Override
    public @Nullable WriteReply failure(TxnReply reply) {
      return reply instanceof TxnReply.Failed(WriteReply why) ? why : null;
    }
  }

  /** Runs an ordered transaction. */
  record OrderedTxn(OrderedTransaction transaction, @Nullable RequestId id)
      implements Write<OrderedTxnReply> {
    @Override
    public Stream<Long> leases() {
      return transaction.leases();
    }

    @Override
    public OrderedTxnReply failed(WriteReply why) {
      return new OrderedTxnReply.Failed(why);
    }

    @Override
    public @Nullable WriteReply failure(OrderedTxnReply reply) {
      return reply instanceof OrderedTxnReply.Failed(WriteReply why) ? why : null;
    }
  }

  /** Deletes ranges of keys. */
  record DeleteRange(RangeDeletion deletion, @Nullable RequestId id)
      implements Write<RangeDeletionReply> {
    @Override
    public RangeDeletionReply failed(WriteReply why) {
      return new RangeDeletionReply.Stopped(0, why);
    }

    @Override
    public @Nullable WriteReply failure(RangeDeletionReply reply) {
      return reply instanceof RangeDeletionReply.Stopped(long _, WriteReply why) ? why : null;
    }
  }

  /** Refuses clients the history before a revision. */
  record Compact(long revision) implements Maintenance {}

  /**
   * Works as {@link Compact}, but hides the history from admins, too. It also acts in the shards
   * that are set apart or have ended. Only admins may request it.
   */
  record CompactAll(long revision) implements Maintenance {
    /** Stands for the newest revision of each group. */
    public static final long NEWEST = Long.MAX_VALUE;
  }

  /** Makes the revisions go on above those of another store. */
  record BumpRevision(long above) implements Maintenance {}

  private static Stream<Long> leasesOf(Stream<Command.Change> changes) {
    return changes
        .map(change -> change instanceof Command.Put put ? put.lease() : Command.NO_LEASE)
        .filter(lease -> lease != Command.NO_LEASE);
  }
}
