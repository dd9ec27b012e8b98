package io.raftkv.adapters.grpc.etcd;

import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.raftkv.application.api.KeyValueStore;
import io.raftkv.application.api.PageQuery;
import io.raftkv.application.api.PageReply;
import io.raftkv.application.api.ReadConsistency;
import io.raftkv.application.api.ReadFailure;
import io.raftkv.application.api.ReadReply;
import io.raftkv.application.edge.Admission;
import io.raftkv.application.edge.Tenancy;
import io.raftkv.domain.access.Action;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.state.KeyEntry;
import io.raftkv.protocol.etcd.RangeRequest;
import io.raftkv.protocol.etcd.RangeResponse;
import io.raftkv.protocol.etcd.RangeStreamResponse;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/** Reads of ranges. A range is answered whole, up to the limit of the request, or not at all. */
final class RangeReads {
  /**
   * The greatest size of all values of a response, in bytes. The response is built in memory; a
   * protobuf message has at most 2 GiB.
   */
  static final long BYTES_MAX =
      Math.clamp(Runtime.getRuntime().maxMemory() / 8, 64L << 20, 1L << 30);

  /** The revision of an empty store, at which no key can be found. */
  static final long EMPTY = 1;

  private static final CompletableFuture<ReadConsistency> LINEARIZABLE =
      CompletableFuture.completedFuture(ReadConsistency.LINEARIZABLE);

  private final Heads heads;
  private final Executor scans;

  /**
   * Creates the reads.
   *
   * @param scans runs scans, which may take long
   */
  RangeReads(Heads heads, Executor scans) {
    this.heads = heads;
    this.scans = scans;
  }

  CompletableFuture<RangeResponse> read(Admission.Granted caller, RangePlan plan) {
    KeyValueStore store = Visit.store(caller, Action.READ_KEYS, plan.range());
    return whenReadable(caller, store, plan)
        .thenCompose(consistency -> read(caller, store, plan, consistency));
  }

  /** Returns the consistency with which to read, once a read may begin. */
  private CompletableFuture<ReadConsistency> whenReadable(
      Admission.Granted caller, KeyValueStore store, RangePlan plan) {
    return plan.request().getSerializable()
        ? heads
            .of(caller, plan.range())
            .ownWrites()
            .whenApplied(store, plan.range())
            .thenApply(_ -> ReadConsistency.STALE)
        : LINEARIZABLE;
  }

  private CompletableFuture<RangeResponse> read(
      Admission.Granted caller, KeyValueStore store, RangePlan plan, ReadConsistency consistency) {
    long revision = plan.request().getRevision();
    Key sole = probe(caller, plan);
    if (sole != null) {
      return (revision == 0
              ? store.get(sole, consistency)
              : store.getAt(sole, Heads.ours(revision), consistency))
          .thenApply(reply -> response(heads.of(caller, KeyRange.of(sole)), plan, sole, reply));
    }
    return scan(store, query(plan, consistency, BYTES_MAX))
        .thenApply(page -> response(heads.of(caller, plan.range()), plan, page));
  }

  /** Returns the key whose read answers the request; null if a scan must answer it. */
  private static @Nullable Key probe(Admission.Granted caller, RangePlan plan) {
    if (plan.range().isEmpty() && caller.tenancy().home() != Tenancy.FIRST) {
      // The first group would answer a scan of nothing, with its own revision.
      return caller.rights().readable().parts().stream()
          .findFirst()
          .map(OwnWrites::anyKey)
          .orElse(null);
    }
    return plan.request().getRevision() == EMPTY
        ? OwnWrites.anyKey(plan.range())
        : plan.range().soleKey();
  }

  /**
   * Sends a range in parts. It may have any size, and all parts are of one revision: the keys are
   * read at once, but their values are not copied.
   */
  void send(RangeRequest request, StreamObserver<RangeStreamResponse> observer) {
    ServerCallStreamObserver<RangeStreamResponse> client =
        (ServerCallStreamObserver<RangeStreamResponse>) observer;
    RangeStream stream = new RangeStream(client, scans, !request.getKeysOnly());
    client.setOnCancelHandler(() -> {}); // otherwise parts for cancelled calls throw
    client.setOnReadyHandler(stream::ready);
    Visit.CURRENT
        .get()
        .enter(
            caller -> {
              var _ =
                  Answer.begun(() -> start(stream, caller, RangePlan.of(request)))
                      .exceptionally(
                          fault -> {
                            client.onError(Answer.statusOf(fault).asRuntimeException());
                            return null;
                          });
            },
            why -> client.onError(why.asRuntimeException()));
  }

  private CompletableFuture<Void> start(
      RangeStream stream, Admission.Granted caller, RangePlan plan) {
    if (plan.needsAll()) { // as in etcd; clients then ask for the whole response
      throw new EtcdFault(
          Status.UNIMPLEMENTED.withDescription(
              "etcdserver: a range in parts can only be sorted by its keys, and not be filtered"));
    }
    if (plan.request().getRevision() == EMPTY || plan.range().isEmpty()) {
      return read(caller, plan).thenAccept(nothing -> stream.start(List.of(), nothing));
    }
    KeyValueStore store = Visit.store(caller, Action.READ_KEYS, plan.range());
    return whenReadable(caller, store, plan)
        .thenCompose(consistency -> scan(store, query(plan, consistency, Long.MAX_VALUE)))
        .thenAccept(
            page -> {
              boolean counts = plan.request().getCountOnly();
              stream.start(
                  counts ? List.of() : page.entries(),
                  RangeResponse.newBuilder()
                      .setHeader(heads.of(caller, plan.range()).at(page.currentRevision()))
                      .setMore(page.hasMore() && !counts)
                      .setCount(plan.counts() ? page.total() : page.entries().size())
                      .build());
            });
  }

  private CompletableFuture<PageReply.Page> scan(KeyValueStore store, PageQuery query) {
    return CompletableFuture.runAsync(() -> {}, scans)
        .thenCompose(_ -> store.scan(query))
        .thenApply(
            reply ->
                switch (reply) {
                  case PageReply.Page page -> page;
                  case ReadFailure failure -> throw new EtcdFault(Faults.of(failure));
                });
  }

  private static PageQuery query(RangePlan plan, ReadConsistency consistency, long valueBytes) {
    KeyRange range = plan.range();
    long asked = plan.request().getRevision();
    return new PageQuery(
        range.isEmpty() ? List.of() : List.of(range),
        asked == 0 ? 0 : Heads.ours(asked),
        plan.reverse(),
        plan.limit(),
        plan.request().getKeysOnly() ? Long.MAX_VALUE : valueBytes,
        consistency,
        plan.counts());
  }

  private static RangeResponse response(Heads heads, RangePlan plan, Key key, ReadReply reply) {
    return switch (reply) {
      case ReadReply.Found(var versioned, long revision) ->
          plan.response(
              heads.at(revision),
              plan.range().isEmpty() ? List.of() : List.of(new KeyEntry(key, versioned)),
              false,
              plan.range().isEmpty() ? 0 : 1);
      case ReadReply.NotFound(long revision) ->
          plan.response(heads.at(revision), List.of(), false, 0);
      case ReadFailure failure -> throw new EtcdFault(Faults.of(failure));
    };
  }

  private static RangeResponse response(Heads heads, RangePlan plan, PageReply.Page page) {
    if (page.hasMore() && page.entries().size() < plan.limit()) {
      throw new EtcdFault(
          Status.RESOURCE_EXHAUSTED.withDescription(
              "etcdserver: the range has more than "
                  + BYTES_MAX
                  + " bytes; ask for it in parts, with a limit"));
    }
    return plan.response(
        heads.at(page.currentRevision()), page.entries(), page.hasMore(), page.total());
  }
}
