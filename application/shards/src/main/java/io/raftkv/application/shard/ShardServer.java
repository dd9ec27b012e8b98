package io.raftkv.application.shard;

import io.raftkv.application.api.Refusal;
import io.raftkv.application.api.WriteReply;
import io.raftkv.application.api.kv.KvRequest;
import io.raftkv.application.group.Group;
import io.raftkv.application.shard.backup.PinnedImages;
import io.raftkv.application.shard.routing.LocalReplicas;
import io.raftkv.application.shard.routing.LocalShard;
import io.raftkv.application.shard.routing.ShardHandle;
import io.raftkv.application.shard.routing.ShardLocator;
import io.raftkv.application.shard.rpc.FeedRequest;
import io.raftkv.application.shard.rpc.ImageRequest;
import io.raftkv.application.shard.rpc.RequestContext;
import io.raftkv.application.shard.rpc.ShardRequest;
import io.raftkv.application.shard.rpc.ShardResponse;
import io.raftkv.application.shard.rpc.StatsRequest;
import io.raftkv.application.shard.watch.RangeFeedServer;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Serves the {@link ShardRequest}s of nodes that lack a replica of a shard that this node has. The
 * other node has admitted the client, and authorizes what the client may see. Thread-safe; does not
 * block.
 */
public final class ShardServer {
  private static final ShardResponse ABSENT = new ShardResponse.NoReplica();
  private static final ShardResponse STOPPING =
      new ShardResponse.Written(new WriteReply.Refused(Refusal.SHUTTING_DOWN));

  /** The greatest size of the keys in one response. A message between nodes has 64 MiB at most. */
  private static final long KEY_BYTES_MAX = 60L << 20;

  /** The most that a transaction reads for another node. A message between nodes has 64 MiB. */
  private static final long READ_BYTES_MAX = 40L << 20;

  private final LocalReplicas groups;
  private final RangeFeedServer watches;
  private final PinnedImages images;

  /** The number of writes under way, plus one until {@link #drain} is called. */
  private final AtomicInteger writes = new AtomicInteger(1);

  private final AtomicBoolean draining = new AtomicBoolean();
  private final CompletableFuture<@Nullable Void> drained = new CompletableFuture<>();

  public ShardServer(LocalReplicas groups, RangeFeedServer watches) {
    this.groups = groups;
    this.watches = watches;
    this.images = new PinnedImages(groups, PinnedImages.TIME_TO_LIVE);
  }

  public CompletableFuture<ShardResponse> respond(ShardRequest request) {
    ShardResponse refusal = refusalAtStop(request.body());
    if (refusal == null) {
      return dispatch(request);
    }
    writes.incrementAndGet();
    CompletableFuture<ShardResponse> response =
        draining.get()
            ? CompletableFuture.completedFuture(refusal)
            : CompletableFuture.completedFuture(request).thenCompose(this::dispatch);
    var _ = response.whenComplete((_, _) -> endWrite());
    return response;
  }

  /**
   * Refuses further writes, so that their senders ask another replica. Call this before the groups
   * close, which would leave the outcomes of open writes unknown.
   *
   * @return completes when all open writes have their responses
   */
  public CompletableFuture<?> drain() {
    if (draining.compareAndSet(false, true)) {
      endWrite();
    }
    return drained;
  }

  private void endWrite() {
    if (writes.decrementAndGet() == 0) {
      drained.complete(null);
    }
  }

  /** Returns the response of a stopping node to a write; null for any other request. */
  private static @Nullable ShardResponse refusalAtStop(ShardRequest.Body body) {
    return switch (body) {
      case ShardRequest.Execute execute when execute.wanted() instanceof KvRequest.Write<?> write ->
          refusalAtStop(write);
      case ShardRequest.Propose _, ShardRequest.PrepareAndRead _ -> STOPPING;
      default -> null;
    };
  }

  private static <R> ShardResponse refusalAtStop(KvRequest.Write<R> write) {
    return ShardResponse.of(write, write.refused(Refusal.SHUTTING_DOWN));
  }

  private CompletableFuture<ShardResponse> dispatch(ShardRequest request) {
    if (request.body() instanceof ImageRequest body && groups.of(request.shard()) == null) {
      Group stored = groups.stored(request.shard()); // this node has restarted without a quorum
      return stored == null
          ? CompletableFuture.completedFuture(ABSENT)
          : images.respond(stored, body);
    }
    Group group = groups.of(request.shard());
    if (group == null
        || !(needsKeys(request.body())
            ? ShardLocator.isReady(group)
            : ShardLocator.takesPart(group))) {
      return CompletableFuture.completedFuture(ABSENT);
    }
    LocalShard replica = new LocalShard(groups, request.shard(), group);
    return switch (request.body()) {
      case ShardRequest.Execute body ->
          execute(replica, body.context(), limited(body.wanted()), body.nextEpoch());
      case ShardRequest.LookupOutcome body -> replica.lookupOutcome(body).thenApply(reply -> reply);
      case ShardRequest.PrepareAndRead body ->
          replica.prepare(body).thenApply(ShardServer::response);
      case ShardRequest.CheckOwnership(var keys) ->
          replica.ownership(keys).thenApply(reply -> reply);
      case ShardRequest.ListLeaseKeys(long lease, var within, int keysAtMost) ->
          replica.listLeaseKeys(lease, within, keysAtMost).thenApply(ShardServer::bounded);
      case ShardRequest.EndCopy(var lease) ->
          replica.endCopy(lease).thenApply(ShardResponse.CopyEnded::new);
      case ShardRequest.Propose proposal ->
          replica.submit(proposal).thenApply(ShardResponse.Written::new);
      case ShardRequest.SyncAuthState(long revision) ->
          replica
              .syncAuthState(revision)
              .thenApply(done -> new ShardResponse.Ownership(done, null));
      case ShardRequest.ReadChanges body -> replica.readChanges(body).thenApply(reply -> reply);
      case StatsRequest body -> groups.shardClient().stats().respond(replica, body);
      case ImageRequest body -> images.respond(group, body);
      case FeedRequest body -> watches.respond(request.shard(), body);
    };
  }

  private <R> CompletableFuture<ShardResponse> execute(
      LocalShard shard, RequestContext context, KvRequest<R> request, long nextEpoch) {
    return switch (request) {
      case KvRequest.Read<R> read ->
          shard
              .read(context, read)
              .thenApply(result -> ShardResponse.of(read, result.reply(), result.authRevision()));
      case KvRequest.Write<R> write ->
          shard.write(context, write, nextEpoch).thenApply(reply -> ShardResponse.of(write, reply));
    };
  }

  private static KvRequest<?> limited(KvRequest<?> request) {
    return request instanceof KvRequest.OrderedTxn(var txn, var id)
        ? new KvRequest.OrderedTxn(txn.readingAtMost(READ_BYTES_MAX), id)
        : request;
  }

  private static ShardResponse response(ShardHandle.Vote vote) {
    return switch (vote) {
      case ShardHandle.Vote.Yes yes -> yes.keys();
      case ShardHandle.Vote.No no -> new ShardResponse.Written(no.why());
    };
  }

  private static ShardResponse bounded(ShardResponse.Keys reply) {
    return reply.keys().stream().mapToLong(key -> 8 + key.size()).sum() > KEY_BYTES_MAX
        ? new ShardResponse.Keys(List.of(), Refusal.TOO_LARGE)
        : reply;
  }

  /** Returns whether the group of a new shard must not serve the request yet. */
  private static boolean needsKeys(ShardRequest.Body body) {
    return body instanceof ShardRequest.Execute
        || body instanceof ImageRequest
        || body instanceof FeedRequest;
  }
}
