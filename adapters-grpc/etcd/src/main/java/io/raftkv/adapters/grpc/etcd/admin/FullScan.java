package io.raftkv.adapters.grpc.etcd.admin;

import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.raftkv.adapters.grpc.etcd.call.CallContext;
import io.raftkv.adapters.grpc.etcd.call.EtcdErrors;
import io.raftkv.adapters.grpc.etcd.call.EtcdException;
import io.raftkv.adapters.grpc.etcd.call.EtcdResponder;
import io.raftkv.adapters.grpc.etcd.call.ReadYourWrites;
import io.raftkv.adapters.grpc.etcd.call.ResponseHeaders;
import io.raftkv.adapters.grpc.etcd.lease.EtcdLeaseService;
import io.raftkv.application.admission.Admission;
import io.raftkv.application.admission.UseCases;
import io.raftkv.application.api.Refusal;
import io.raftkv.application.api.admin.NodeStatusProvider;
import io.raftkv.application.api.kv.Leases;
import io.raftkv.application.api.kv.PageQuery;
import io.raftkv.application.api.kv.PageReply;
import io.raftkv.application.api.kv.ReadConsistency;
import io.raftkv.application.api.kv.ReadFailure;
import io.raftkv.application.api.kv.ReadReply;
import io.raftkv.application.budget.ResponseValues;
import io.raftkv.application.port.Scheduler;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.lease.Lease;
import io.raftkv.domain.mvcc.KeyEntry;
import io.raftkv.domain.snapshot.MergedState;
import io.raftkv.protocol.etcd.SnapshotResponse;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.stream.Stream;
import java.util.zip.CRC32C;

/**
 * Reads of all keys at one revision, for the hashes and snapshots of etcd's Maintenance service.
 */
public final class FullScan {
  /** The time for which a snapshot waits for a quorum. It outlasts an election. */
  private static final Duration FOR_QUORUM = Duration.ofSeconds(3);

  private final ResponseHeaders responseHeaders;
  private final UseCases useCases;
  private final Executor scans;
  private final Scheduler scheduler;

  public FullScan(
      ResponseHeaders responseHeaders, UseCases useCases, Executor scans, Scheduler scheduler) {
    this.useCases = useCases;
    this.responseHeaders = responseHeaders;
    this.scans = scans;
    this.scheduler = scheduler;
  }

  /**
   * Reads all keys. The result refers to the values and does not copy them.
   *
   * @param revision a revision of etcd; 0 for the current one
   */
  CompletableFuture<PageReply.Page> read(Admission.Granted caller, long revision) {
    return read(caller, revision, ReadConsistency.LINEARIZABLE);
  }

  private CompletableFuture<PageReply.Page> read(
      Admission.Granted caller, long revision, ReadConsistency consistency) {
    PageQuery query =
        new PageQuery(
            List.of(KeyRange.ALL),
            revision <= 1 ? 0 : ResponseHeaders.fromEtcd(revision),
            false,
            Integer.MAX_VALUE,
            Long.MAX_VALUE,
            consistency);
    return caller
        .store()
        .scan(query)
        .thenApply(
            reply ->
                switch (reply) {
                  case PageReply.Page page -> page;
                  case ReadFailure failure -> throw new EtcdException(EtcdErrors.of(failure));
                });
  }

  /** Reads all keys, and responds with their hash on a thread that may wait for their values. */
  <R> CompletableFuture<R> hash(
      Admission.Granted caller, long revision, BiFunction<PageReply.Page, Integer, R> response) {
    return (revision == 1 ? readEmpty(caller) : read(caller, revision))
        .thenCompose(
            page -> {
              Runnable unpin = pin(page);
              return CompletableFuture.completedFuture(page)
                  .thenApplyAsync(all -> response.apply(all, hash(all)), scans)
                  .whenComplete((_, _) -> unpin.run());
            });
  }

  /** Reads the store before its first write. A scan cannot name that revision. */
  private static CompletableFuture<PageReply.Page> readEmpty(Admission.Granted caller) {
    return caller
        .store()
        .getAt(ReadYourWrites.anyKey(KeyRange.ALL), 0, ReadConsistency.LINEARIZABLE)
        .thenApply(
            reply ->
                switch (reply) {
                  case ReadReply.NotFound(long now) ->
                      new PageReply.Page(List.of(), false, 0, 0, now);
                  case ReadReply.Found _ ->
                      throw new IllegalStateException("an empty store has no key");
                  case ReadFailure failure -> throw new EtcdException(EtcdErrors.of(failure));
                });
  }

  /** Keeps the values, since writes and a compaction may overtake a long read. */
  private Runnable pin(PageReply.Page page) {
    return useCases.storedValues().pin(ResponseValues.of(page.entries()));
  }

  /** Returns a hash that is equal on all nodes at the same revision. */
  static int hash(PageReply.Page page) {
    CRC32C hash = new CRC32C();
    ByteBuffer numbers = ByteBuffer.allocate(5 * Long.BYTES);
    for (KeyEntry entry : page.entries()) {
      var versioned = entry.versioned();
      hash.update(entry.key().asReadOnlyBuffer());
      hash.update(versioned.value().asReadOnlyBuffer());
      numbers
          .clear()
          .putLong(entry.key().size())
          .putLong(versioned.version())
          .putLong(versioned.createRevision())
          .putLong(versioned.modRevision())
          .putLong(versioned.lease())
          .flip();
      hash.update(numbers);
    }
    return page.entries().isEmpty() ? 1 : (int) hash.getValue(); // JSON would leave out a 0
  }

  /**
   * Returns the leases for a snapshot. Each lease of a key is among them, since a key without its
   * lease would be left out by an import, and would never expire in etcd.
   *
   * @param before the leases before the keys were read
   * @param after the leases after the keys were read
   * @param withUnused whether to keep leases without keys, which may belong to other users
   */
  static List<Leases.Held> leasesOf(
      List<KeyEntry> keys, List<Leases.Held> before, List<Leases.Held> after, boolean withUnused) {
    Map<Long, Leases.Held> known = new HashMap<>();
    Stream.concat(before.stream(), after.stream()).forEach(lease -> known.put(lease.id(), lease));
    Map<Long, Leases.Held> kept = new TreeMap<>();
    if (withUnused) {
      after.forEach(lease -> kept.put(lease.id(), lease));
    }
    Duration time = Duration.ofMillis(MergedState.UNKNOWN_LEASE_MILLIS);
    keys.stream()
        .map(entry -> entry.versioned().lease())
        .filter(id -> id != Command.NO_LEASE)
        .forEach(id -> kept.put(id, known.getOrDefault(id, new Leases.Held(id, time, time))));
    return List.copyOf(kept.values());
  }

  /** Returns whether a quorum confirms in time that this node has all acknowledged writes. */
  private CompletableFuture<Boolean> hasQuorum() {
    return useCases
        .node()
        .whenCurrent()
        .thenApply(Objects::isNull)
        .applyToEither(scheduler.after(FOR_QUORUM).thenApply(_ -> false), confirms -> confirms);
  }

  private NodeStatusProvider.LocalState local() {
    NodeStatusProvider.LocalState local = useCases.node().localState();
    if (local == null) {
      throw new EtcdException(EtcdErrors.NO_LEADER);
    }
    return local;
  }

  private CompletableFuture<List<Leases.Held>> leases(Admission.Granted caller, boolean isFresh) {
    return isFresh
        ? EtcdLeaseService.all(caller.store().leases())
        : CompletableFuture.completedFuture(
            local().leases().stream().map(FullScan::renewed).toList());
  }

  private static Leases.Held renewed(Lease lease) {
    Duration time = Duration.ofMillis(lease.timeToLiveMillis());
    return new Leases.Held(lease.id(), time, time);
  }

  private CompletableFuture<SnapshotAuth> auth(Admission.Granted caller, boolean isFresh) {
    return isFresh
        ? SnapshotAuth.read(useCases, caller.caller())
        : CompletableFuture.completedFuture(
            SnapshotAuth.local(
                local().auth(), useCases.admissionControl().checksCredentials(), caller.caller()));
  }

  /** Starts the stream. Without a quorum it has this node's state, as in etcd. */
  private CompletableFuture<Void> start(
      SnapshotStream stream, Admission.Granted caller, boolean isFresh) {
    if (!useCases.standby().status().takesWrites()) {
      throw new EtcdException(EtcdErrors.of(Refusal.NOT_PRIMARY));
    }
    CompletableFuture<List<Leases.Held>> before = leases(caller, isFresh);
    boolean withUnused = caller.reachesAllKeys() && (isFresh || caller.caller().root() == null);
    return before
        .thenCompose(
            _ -> read(caller, 0, isFresh ? ReadConsistency.LINEARIZABLE : ReadConsistency.STALE))
        .thenApply(
            page -> {
              stream.whenEnded(pin(page));
              return page;
            })
        .thenCompose(
            page ->
                leases(caller, isFresh)
                    .thenAcceptBothAsync(
                        auth(caller, isFresh),
                        (after, auth) ->
                            stream.start(
                                SnapshotFile.of(
                                    page,
                                    leasesOf(page.entries(), before.join(), after, withUnused),
                                    auth,
                                    responseHeaders.term()),
                                responseHeaders.of(caller, KeyRange.ALL).at(page.storeRevision())),
                        scans));
  }

  /** Sends the store as a file of etcd. */
  void send(StreamObserver<SnapshotResponse> observer) {
    ServerCallStreamObserver<SnapshotResponse> client =
        (ServerCallStreamObserver<SnapshotResponse>) observer;
    SnapshotStream stream = new SnapshotStream(client, scans, scheduler::after);
    client.setOnCancelHandler(stream::end);
    client.setOnReadyHandler(stream::ready);
    CallContext call = CallContext.CURRENT.get();
    var _ =
        hasQuorum()
            .thenCompose(
                isFresh ->
                    admit(call, isFresh).thenCompose(caller -> start(stream, caller, isFresh)))
            .exceptionally(
                error -> {
                  stream.end();
                  client.onError(EtcdResponder.statusOf(error).asRuntimeException());
                  return null;
                });
  }

  private static CompletableFuture<Admission.Granted> admit(CallContext call, boolean isFresh) {
    CompletableFuture<Admission.Granted> admitted = new CompletableFuture<>();
    Consumer<Status> refused = why -> admitted.completeExceptionally(new EtcdException(why));
    if (isFresh) {
      call.enter(admitted::complete, refused);
    } else {
      call.enterLocally(admitted::complete, refused);
    }
    return admitted;
  }
}
