package io.raftkv.adapters.grpc.etcd.kv;

import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.raftkv.adapters.grpc.etcd.call.CallContext;
import io.raftkv.adapters.grpc.etcd.call.EtcdErrors;
import io.raftkv.adapters.grpc.etcd.call.EtcdException;
import io.raftkv.adapters.grpc.etcd.call.EtcdResponder;
import io.raftkv.adapters.grpc.etcd.call.ReadYourWrites;
import io.raftkv.adapters.grpc.etcd.call.ResponseHeaders;
import io.raftkv.adapters.grpc.server.CallMemory;
import io.raftkv.application.admission.Admission;
import io.raftkv.application.admission.CallerShards;
import io.raftkv.application.api.admin.StoreStatistics;
import io.raftkv.application.api.kv.KeyValueStore;
import io.raftkv.application.api.kv.PageQuery;
import io.raftkv.application.api.kv.PageReply;
import io.raftkv.application.api.kv.ReadConsistency;
import io.raftkv.application.api.kv.ReadFailure;
import io.raftkv.application.api.kv.ReadReply;
import io.raftkv.application.budget.Reservation;
import io.raftkv.application.budget.ResponseBudget;
import io.raftkv.application.budget.ResponseLimits;
import io.raftkv.application.budget.ResponseValues;
import io.raftkv.domain.access.Action;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.key.StoredValue;
import io.raftkv.domain.mvcc.KeyEntry;
import io.raftkv.protocol.etcd.RangeRequest;
import io.raftkv.protocol.etcd.RangeResponse;
import io.raftkv.protocol.etcd.RangeStreamResponse;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Serves etcd's Range and RangeStream requests. A range with a limit may get fewer keys and {@code
 * more}. A range without one is returned whole or not at all, because its clients do not check
 * {@code more}.
 */
public final class RangeReads {
  /** The size from which a response is built on a thread for scans. */
  private static final long LONG_BYTES = 1 << 20;

  /** The revision of an empty store, at which no key can be found. */
  public static final long EMPTY = 1;

  private static final CompletableFuture<ReadConsistency> LINEARIZABLE =
      CompletableFuture.completedFuture(ReadConsistency.LINEARIZABLE);

  private final ResponseHeaders responseHeaders;
  private final Executor scans;
  private final ResponseBudget budget;
  private final ResponseLimits limits;
  private final BooleanSupplier hasShards;
  private final Supplier<StoreStatistics> statistics;

  /**
   * Creates the reads.
   *
   * @param scans builds long responses
   */
  public RangeReads(
      ResponseHeaders responseHeaders,
      Executor scans,
      ResponseBudget budget,
      BooleanSupplier hasShards,
      Supplier<StoreStatistics> statistics) {
    this.statistics = statistics;
    this.responseHeaders = responseHeaders;
    this.scans = scans;
    this.budget = budget;
    this.limits = budget.limits();
    this.hasShards = hasShards;
  }

  ResponseBudget budget() {
    return budget;
  }

  /** Reads a range whose response is short. */
  public CompletableFuture<RangeResponse> read(Admission.Granted caller, RangePlan plan) {
    return result(caller, plan, null).thenApply(RangeResult::response);
  }

  /** Reads a range, and builds the response once there is memory for it. */
  CompletableFuture<RangeResponse> read(
      Admission.Granted caller, RangePlan plan, Reservation memory) {
    return result(caller, plan, memory)
        .thenCompose(result -> build(result.bytes(), result::response));
  }

  /** Builds a response. A long one must not hold up a thread that applies commands or does I/O. */
  <R> CompletableFuture<R> build(long bytes, Supplier<R> response) {
    return bytes < LONG_BYTES
        ? CompletableFuture.completedFuture(response.get())
        : CompletableFuture.supplyAsync(response, scans);
  }

  /** Refuses a response that is larger than the node can build. */
  void checkSize(long bytes, long keys) {
    if (keys > 1 && (bytes > limits.largestBytes() || keys > limits.keys() || exceedsHeap(bytes))) {
      throw tooLarge();
    }
  }

  /** Returns whether the heap lacks room for the values that a response may have to load. */
  private boolean exceedsHeap(long bytes) {
    return bytes > limits.loadableBytes() && bytes > loadableBytes();
  }

  /** Returns the size of the largest response whose values on disk fit into the heap. */
  long loadableBytes() {
    StoreStatistics now = statistics.get();
    // A response counts its values with a third more, as JSON has them.
    return now.heap().bytes() < now.memoryBytes()
        ? Math.max(limits.loadableBytes(), room() / 3 * 4)
        : Long.MAX_VALUE;
  }

  private EtcdException tooLarge() {
    return new EtcdException(
        Status.RESOURCE_EXHAUSTED.withDescription(
            "etcdserver: the range is too large for one response of this node; ask for it in"
                + " parts, with a limit, or in narrower ranges if it is sorted or filtered"
                + (hasShards.getAsBoolean() ? "; a node with its shard may send more" : "")));
  }

  /**
   * Reads a range.
   *
   * @param memory reserves the memory for the response; null if the caller does that
   */
  CompletableFuture<RangeResult> result(
      Admission.Granted caller, RangePlan plan, @Nullable Reservation memory) {
    KeyValueStore store = CallContext.store(caller, Action.READ_KEYS, plan.range());
    return whenReadable(caller, store, plan)
        .thenCompose(consistency -> result(caller, store, plan, consistency, memory));
  }

  /** Returns the consistency with which to read, once a read may begin. */
  private CompletableFuture<ReadConsistency> whenReadable(
      Admission.Granted caller, KeyValueStore store, RangePlan plan) {
    return plan.request().getSerializable()
        ? responseHeaders
            .of(caller, plan.range())
            .readYourWrites()
            .whenApplied(store, plan.range())
            .thenApply(_ -> ReadConsistency.STALE)
        : LINEARIZABLE;
  }

  private CompletableFuture<RangeResult> result(
      Admission.Granted caller,
      KeyValueStore store,
      RangePlan plan,
      ReadConsistency consistency,
      @Nullable Reservation memory) {
    long revision = plan.request().getRevision();
    Key sole = probe(caller, plan);
    if (sole != null) {
      Supplier<CompletableFuture<RangeResult>> get =
          () ->
              (revision == 0
                      ? store.get(sole, consistency)
                      : store.getAt(sole, ResponseHeaders.fromEtcd(revision), consistency))
                  .thenApply(
                      reply ->
                          result(responseHeaders.of(caller, KeyRange.of(sole)), plan, sole, reply));
      return memory == null
          ? get.get()
          : memory
              .read(get, RangeResult::bytes, RangeResult::stored)
              .thenApply(EtcdResponder::granted);
    }
    long room = plan.request().getLimit() > 0 ? budget.pageBytes() : limits.largestBytes();
    PageQuery query = query(plan, consistency, plan.needsAll() ? Long.MAX_VALUE : room);
    Function<PageReply.Page, RangeResult> result =
        page -> result(responseHeaders.of(caller, plan.range()), plan, page);
    if (memory == null) {
      return forSorting(scan(store, query), plan.sortsByValue()).thenApply(result);
    }
    // Only the last attempt gets the query itself. No other large response is under way then.
    boolean joins = hasShards.getAsBoolean() && plan.limit() == Integer.MAX_VALUE;
    JoinedPages pages = new JoinedPages(page -> scan(store, page), plan.needsValues(), this::room);
    return scan(
        attempt ->
            forSorting(
                joins && attempt.equals(query) ? pages.run(query) : scan(store, attempt),
                plan.sortsByValue()),
        query,
        result,
        RangeResult::bytes,
        RangeResult::stored,
        memory);
  }

  /**
   * Returns the memory for copies of other nodes' keys: mostly what this node's keys leave unused.
   */
  private long room() {
    long unused = Math.min(statistics.get().heap().unusedBytes(), limits.largestBytes());
    return unused + limits.loadableBytes() / 6;
  }

  /** Makes a result, on a thread that may wait for the disk if keys are sorted by their values. */
  <T> CompletableFuture<T> sorted(boolean sortsByValue, Supplier<T> result) {
    return sortsByValue
        ? CompletableFuture.supplyAsync(result, scans)
        : CompletableFuture.completedFuture(result.get());
  }

  /** Passes keys that are sorted by their values to a thread that may wait for the disk. */
  private <T> CompletableFuture<T> forSorting(CompletableFuture<T> keys, boolean sortsByValue) {
    return sortsByValue ? keys.thenApplyAsync(Function.identity(), scans) : keys;
  }

  /** Scans, and reserves the memory for the result. */
  private <T> CompletableFuture<T> scan(
      Function<PageQuery, CompletableFuture<PageReply.Page>> scan,
      PageQuery query,
      Function<PageReply.Page, T> result,
      ToLongFunction<T> size,
      Function<T, List<StoredValue>> stored,
      Reservation memory) {
    return new ReservedScan<>(scan, query, result, size, stored, memory, budget.pageBytes())
        .run(hasShards.getAsBoolean());
  }

  /** Returns the key to read for the request; null if the request needs a scan. */
  private static @Nullable Key probe(Admission.Granted caller, RangePlan plan) {
    if (plan.range().isEmpty() && caller.callerShards().owningGroup() != CallerShards.FIRST) {
      // The first group would serve a scan of nothing, with its own revision.
      return caller.rights().readable().parts().stream()
          .findFirst()
          .map(ReadYourWrites::anyKey)
          .orElse(null);
    }
    return plan.request().getRevision() == EMPTY
        ? ReadYourWrites.anyKey(plan.range())
        : plan.range().soleKey();
  }

  /**
   * Sends a range in parts. It may have any size, and all parts are of one revision. The keys are
   * read in pages, so that a slow client holds only one page.
   */
  void send(RangeRequest request, StreamObserver<RangeStreamResponse> observer) {
    ServerCallStreamObserver<RangeStreamResponse> client =
        (ServerCallStreamObserver<RangeStreamResponse>) observer;
    RangeStream stream = new RangeStream(client, scans, !request.getKeysOnly());
    Reservation memory = CallMemory.RESERVATION.get();
    client.setOnCancelHandler(() -> {}); // otherwise parts for cancelled calls throw
    client.setOnReadyHandler(stream::ready);
    CallContext.CURRENT
        .get()
        .enter(
            caller -> {
              var _ =
                  EtcdResponder.begun(() -> start(stream, caller, RangePlan.of(request), memory))
                      .exceptionally(
                          error -> {
                            client.onError(EtcdResponder.statusOf(error).asRuntimeException());
                            return null;
                          });
            },
            why -> client.onError(why.asRuntimeException()));
  }

  private CompletableFuture<Void> start(
      RangeStream stream, Admission.Granted caller, RangePlan plan, Reservation memory) {
    boolean hasOrder =
        plan.isSorted() && plan.request().getSortOrder() != RangeRequest.SortOrder.NONE;
    if (plan.needsAll()
        && (hasOrder || plan.isFiltered())) { // as in etcd; clients then ask for the whole response
      throw new EtcdException(
          Status.UNIMPLEMENTED.withDescription(
              "RangeStream does not support "
                  + (hasOrder ? "custom sort orders" : "revision filters")));
    }
    if (plan.request().getRevision() == EMPTY
        || plan.range().isEmpty()
        || plan.request().getCountOnly()) {
      return read(caller, plan).thenCompose(nothing -> stream.send(List.of(), nothing));
    }
    if (plan.needsAll()) {
      return result(caller, plan, memory)
          .thenCompose(
              all -> {
                memory.startSending();
                return stream.send(all.entries(), all.withoutKeys().build());
              });
    }
    KeyValueStore store = CallContext.store(caller, Action.READ_KEYS, plan.range());
    return whenReadable(caller, store, plan)
        .thenCompose(
            consistency ->
                new Pages(stream, caller, plan, memory)
                    .send(query(plan, consistency, budget.pageBytes() / 4)));
  }

  /** The pages of a range that is sent in parts. One page is read after the other has been sent. */
  private final class Pages {
    private final RangeStream stream;
    private final Admission.Granted caller;
    private final RangePlan plan;
    private final Reservation memory;
    private final RangeResponse.Builder end = RangeResponse.newBuilder();
    private long sent;

    Pages(RangeStream stream, Admission.Granted caller, RangePlan plan, Reservation memory) {
      this.stream = stream;
      this.caller = caller;
      this.plan = plan;
      this.memory = memory;
    }

    CompletableFuture<Void> send(PageQuery query) {
      boolean withValues = !plan.request().getKeysOnly();
      return scan(
              attempt -> scan(caller.store(), attempt),
              query,
              page -> page,
              page -> ResponseBudget.bytesOf(page.entries(), withValues),
              page -> ResponseValues.of(page, withValues),
              memory)
          .thenCompose(page -> send(query, page));
    }

    private CompletableFuture<Void> send(PageQuery query, PageReply.Page page) {
      if (sent == 0) {
        end.setHeader(responseHeaders.of(caller, plan.range()).at(page.currentRevision()))
            .setCount(page.total());
      }
      memory.startSending();
      sent += page.entries().size();
      if (!page.hasMore() || sent >= plan.limit()) {
        end.setMore(page.hasMore()).setCount(plan.counts() ? end.getCount() : sent);
        return stream.send(page.entries(), end.build());
      }
      PageQuery next =
          new PageQuery(
              query.rangesAfter(page.entries().getLast().key()),
              page.storeRevision(),
              query.reverse(),
              (int) Math.min(query.limit(), plan.limit() - sent),
              query.valueBytes(),
              query.consistency());
      return stream.send(page.entries(), null).thenCompose(_ -> send(next));
    }
  }

  private CompletableFuture<PageReply.Page> scan(KeyValueStore store, PageQuery query) {
    return store
        .scan(query)
        .thenApply(
            reply ->
                switch (reply) {
                  case PageReply.Page page -> page;
                  case ReadFailure failure -> throw new EtcdException(EtcdErrors.of(failure));
                });
  }

  /** Returns the query for a response of at most this size; {@code Long.MAX_VALUE} for all keys. */
  private PageQuery query(RangePlan plan, ReadConsistency consistency, long bytes) {
    int keys =
        bytes == Long.MAX_VALUE
            ? Integer.MAX_VALUE - 1 // with a limit, the store gives a short page and no refusal
            : Math.clamp(bytes / ResponseBudget.KEY_BYTES, 1, limits.keys());
    KeyRange range = plan.range();
    long requested = plan.request().getRevision();
    return new PageQuery(
        range.isEmpty() ? List.of() : List.of(range),
        requested == 0 ? 0 : ResponseHeaders.fromEtcd(requested),
        plan.reverse(),
        Math.min(plan.limit(), keys),
        plan.request().getKeysOnly() ? Long.MAX_VALUE : bytes,
        consistency,
        plan.counts());
  }

  private RangeResult result(
      ResponseHeaders responseHeaders, RangePlan plan, Key key, ReadReply reply) {
    return switch (reply) {
      case ReadReply.Found(var versioned, long revision) ->
          plan.result(
              responseHeaders.at(revision),
              plan.range().isEmpty() ? List.of() : List.of(new KeyEntry(key, versioned)),
              false,
              plan.range().isEmpty() ? 0 : 1,
              budget);
      case ReadReply.NotFound(long revision) ->
          plan.result(responseHeaders.at(revision), List.of(), false, 0, budget);
      case ReadFailure failure -> throw new EtcdException(EtcdErrors.of(failure));
    };
  }

  private RangeResult result(ResponseHeaders responseHeaders, RangePlan plan, PageReply.Page page) {
    if (page.hasMore() && plan.limit() == Integer.MAX_VALUE) {
      throw tooLarge();
    }
    RangeResult result =
        plan.result(
            responseHeaders.at(page.currentRevision()),
            page.entries(),
            page.hasMore(),
            page.total(),
            budget);
    checkSize(result.bytes(), result.entries().size());
    return result;
  }
}
