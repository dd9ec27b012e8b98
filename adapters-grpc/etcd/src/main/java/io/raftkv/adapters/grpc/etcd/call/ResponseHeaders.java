package io.raftkv.adapters.grpc.etcd.call;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.grpc.Context;
import io.raftkv.application.admission.Admission;
import io.raftkv.application.admission.CallerShards;
import io.raftkv.application.api.admin.Cluster;
import io.raftkv.application.api.admin.Leadership;
import io.raftkv.application.api.admin.NodeStatusProvider;
import io.raftkv.application.api.kv.OrderedTransaction;
import io.raftkv.application.api.kv.ReadConsistency;
import io.raftkv.application.api.lock.Locks;
import io.raftkv.application.port.Scheduler;
import io.raftkv.domain.command.KeyAccess;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.protocol.etcd.ResponseHeader;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/**
 * A factory of the headers in etcd's responses. A revision of etcd is ours plus one, because an
 * empty store of etcd is at revision 1. Each shard counts its own revisions, and has headers of its
 * own. Thread-safe.
 */
public final class ResponseHeaders {
  /** The time for which a term is taken as current. Each call would otherwise ask Raft for it. */
  private static final long TERM_NANOS = 20_000_000;

  /** The time for which a request that needs no quorum waits for one. */
  private static final Duration QUORUM_WAIT = Duration.ofMillis(500);

  private final Cluster cluster;
  private final NodeStatusProvider node;
  private final Scheduler scheduler;
  private final Map<Long, ResponseHeaders> shards =
      new ConcurrentHashMap<>(); // only the first group has any
  private final boolean isOfOneGroup;
  private final ReadYourWrites readYourWrites;
  private volatile long memberId; // changes when a registered member is admitted

  private final AtomicLong term = new AtomicLong(1); // never 0, and never goes back
  private volatile long termReadNanos;
  private volatile long clusterId;
  private volatile ResponseHeader last = ResponseHeader.getDefaultInstance();

  /** Creates the headers of the first group, which lead to all others. */
  public ResponseHeaders(Cluster cluster, NodeStatusProvider node, Scheduler scheduler) {
    this(cluster, node, scheduler, node::revision, true);
  }

  private ResponseHeaders(
      Cluster cluster,
      NodeStatusProvider node,
      Scheduler scheduler,
      LongSupplier applied,
      boolean isOfOneGroup) {
    this.scheduler = scheduler;
    this.termReadNanos = scheduler.nanoTime() - TERM_NANOS;
    this.cluster = cluster;
    this.node = node;
    this.isOfOneGroup = isOfOneGroup;
    this.readYourWrites = new ReadYourWrites(applied, scheduler);
    this.memberId = cluster.numberOf(cluster.leadership().nodeId());
  }

  /** Returns the headers of the group that has the range. */
  public ResponseHeaders of(Admission.Granted caller, KeyRange range) {
    CallerShards callerShards = caller.callerShards();
    return of(callerShards, callerShards.groupOf(range));
  }

  /** Returns the headers of the group that has all keys of the transaction. */
  public ResponseHeaders of(Admission.Granted caller, OrderedTransaction transaction) {
    CallerShards callerShards = caller.callerShards();
    return callerShards.map().live().isEmpty()
        ? this
        : of(
            callerShards,
            transaction
                .accesses()
                .map(KeyAccess::range)
                .filter(range -> !range.isEmpty())
                .mapToLong(callerShards::groupOf)
                .reduce((one, other) -> one == other ? one : CallerShards.SEVERAL)
                .orElse(CallerShards.FIRST));
  }

  /** Returns the headers for responses to the caller that are about no key. */
  public ResponseHeaders of(Admission.Granted caller) {
    CallerShards callerShards = caller.callerShards();
    return of(callerShards, callerShards.owningGroup());
  }

  private ResponseHeaders of(CallerShards callerShards, long group) {
    ResponseHeaders known = group == CallerShards.FIRST ? this : shards.get(group);
    if (known != null) {
      return known;
    }
    shards
        .keySet()
        .removeIf(id -> id != CallerShards.SEVERAL && callerShards.map().find(id) == null);
    return shards.computeIfAbsent(
        group,
        _ ->
            group == CallerShards.SEVERAL
                ? new ResponseHeaders(cluster, node, scheduler, readYourWrites::last, false)
                : new ResponseHeaders(cluster, node, scheduler, () -> 0, true));
  }

  /**
   * Returns work whose response has the current revision of the caller's shard, if the caller's
   * keys are all in one. This is for requests that the first group serves.
   */
  public <R extends Message> EtcdResponder.Work<R> inCallerShard(EtcdResponder.Work<R> work) {
    return inCallerShard(ReadConsistency.LINEARIZABLE, work);
  }

  /** Works as the method above. If a stale revision is enough, the shard needs no quorum. */
  public <R extends Message> EtcdResponder.Work<R> inCallerShard(
      ReadConsistency least, EtcdResponder.Work<R> work) {
    return caller -> {
      List<KeyRange> readable =
          caller.callerShards().owningGroup() == CallerShards.FIRST
              ? List.of()
              : caller.rights().readable().parts();
      if (readable.isEmpty()) {
        return work.apply(caller);
      }
      KeyRange callerRange = readable.getFirst();
      return whenKnown(caller, callerRange, least)
          .thenCompose(_ -> work.apply(caller))
          .thenCompose(
              made ->
                  current(caller, callerRange, ReadConsistency.LINEARIZABLE)
                      .thenApply(header -> with(made, header)));
    };
  }

  /**
   * Works as {@link #inCallerShard}, for work that does not learn the current revision by itself. A
   * follower may lack writes that other nodes have acknowledged, so it first catches up.
   */
  public <R extends Message> EtcdResponder.Work<R> afterCatchUp(EtcdResponder.Work<R> work) {
    return inCallerShard(caller -> whenCurrent().thenCompose(_ -> work.apply(caller)));
  }

  /** Works as {@link #afterCatchUp}, but also without a quorum. */
  public <R extends Message> EtcdResponder.Work<R> afterBriefCatchUp(EtcdResponder.Work<R> work) {
    return inCallerShard(
        ReadConsistency.STALE, caller -> tryCatchUp().thenCompose(_ -> work.apply(caller)));
  }

  /**
   * Learns a shard's revision before the work, so that no write is carried out and then refused.
   */
  private CompletableFuture<Void> whenKnown(
      Admission.Granted caller, KeyRange range, ReadConsistency consistency) {
    ResponseHeaders there = of(caller, range);
    return there == this || !there.isOfOneGroup
        ? CompletableFuture.completedFuture(null)
        : there.readYourWrites.whenKnown(caller.store(), range, consistency);
  }

  /** Completes once the first group has all acknowledged writes. Fails without a quorum. */
  public CompletableFuture<Void> whenCurrent() {
    return node.whenCurrent()
        .thenAccept(
            refusal -> {
              if (refusal != null) {
                throw new EtcdException(EtcdErrors.of(refusal));
              }
            });
  }

  /**
   * Completes once the first group has all acknowledged writes, or no quorum has answered in time.
   */
  public CompletableFuture<?> tryCatchUp() {
    if (cluster.leadership().leaderId() == null) {
      return CompletableFuture.completedFuture(false);
    }
    CompletableFuture<Boolean> ended = node.whenCurrent().handle((_, _) -> true);
    return ended.isDone() ? ended : scheduler.completeOnTimeout(ended, false, QUORUM_WAIT);
  }

  /** Returns the current header of the group that has the range. */
  public CompletableFuture<ResponseHeader> current(
      Admission.Granted caller, KeyRange range, ReadConsistency consistency) {
    ResponseHeaders there = of(caller, range);
    return there == this || !there.isOfOneGroup
        ? CompletableFuture.completedFuture(now())
        : there
            .readYourWrites
            .refresh(caller.store(), range, consistency)
            .thenApply(_ -> there.now());
  }

  /** Returns work whose response has the current revision of the shard in which a lock is. */
  public <R extends Message> EtcdResponder.Work<R> atLock(
      ByteString name, EtcdResponder.Work<R> work) {
    if (name.size() >= Key.MAX_BYTES) {
      return work; // No lock has such a name, and the work reports that.
    }
    return caller ->
        whenKnown(caller, queue(name), ReadConsistency.LINEARIZABLE)
            .thenComposeAsync(
                _ -> work.apply(caller), Context.current().fixedContextExecutor(Runnable::run))
            .thenCompose(
                made ->
                    current(caller, queue(name), ReadConsistency.LINEARIZABLE)
                        .thenApply(header -> with(made, header)));
  }

  /**
   * Keeps later headers from lying before the contender's write, which a follower may not have
   * applied yet.
   */
  public Locks.Contender acknowledge(Admission.Granted caller, Locks.Contender contender) {
    var _ = of(caller, KeyRange.of(contender.key())).at(contender.revision());
    return contender;
  }

  /** Returns the keys of a lock's holder and waiters. */
  public static KeyRange queue(ByteString name) {
    return KeyRange.prefix(name.concat(ByteString.copyFromUtf8("/")).toByteArray());
  }

  @SuppressWarnings("unchecked") // a message's builder builds messages of the same type
  private static <R extends Message> R with(R response, ResponseHeader header) {
    return (R)
        response.toBuilder()
            .setField(response.getDescriptorForType().findFieldByName("header"), header)
            .build();
  }

  private static long number(UUID id) {
    return id.getMostSignificantBits() | 1; // never 0
  }

  /** Returns a revision in the numbering of etcd. */
  public static long toEtcd(long revision) {
    return revision + 1;
  }

  /** Returns one of our revisions for one of etcd's. */
  public static long fromEtcd(long revision) {
    return revision - 1;
  }

  /**
   * Returns the header for a response that was made when the store was at our revision. All reads
   * between two writes have the same header, as have the events of one write for many watches.
   */
  public ResponseHeader at(long revision) {
    if (isOfOneGroup) {
      readYourWrites.acknowledged(revision);
    }
    ResponseHeader known = last;
    if (known.getRevision() == toEtcd(revision)
        && known.getRaftTerm() == term()
        && known.getClusterId() == clusterId()
        && known.getMemberId() == memberId) {
      return known;
    }
    ResponseHeader made = builder().setRevision(toEtcd(revision)).build();
    last = made;
    return made;
  }

  /** Returns the writes that the headers have acknowledged. */
  public ReadYourWrites readYourWrites() {
    return readYourWrites;
  }

  /**
   * Returns the header for a response that is about the store as it is now. Its revision is never
   * below that of an earlier response.
   */
  public ResponseHeader now() {
    return at(readYourWrites.last());
  }

  /**
   * Returns etcd's revision of the last compaction; -1 if there was none, or the store has shards.
   */
  public long compactedRevision(Admission.Granted caller) {
    long compacted = node.compactedRevision();
    return compacted < 0 || !caller.callerShards().map().live().isEmpty() ? -1 : toEtcd(compacted);
  }

  /** Returns a header without a revision. */
  public ResponseHeader bare() {
    return builder().build();
  }

  private ResponseHeader.Builder builder() {
    return ResponseHeader.newBuilder()
        .setRaftTerm(term())
        .setClusterId(clusterId())
        .setMemberId(memberId);
  }

  private long clusterId() {
    long known = clusterId;
    if (known == 0) {
      UUID id = cluster.id();
      if (id == null) { // the node runs alone, or has not joined yet
        return memberId;
      }
      known = number(id);
      clusterId = known;
    }
    return known;
  }

  public long memberId() {
    return memberId;
  }

  public long term() {
    long now = scheduler.nanoTime();
    if (now - termReadNanos >= TERM_NANOS) {
      termReadNanos = now;
      Leadership leadership = cluster.leadership();
      memberId = cluster.numberOf(leadership.nodeId());
      return term.accumulateAndGet(leadership.term(), Math::max);
    }
    return term.get();
  }
}
