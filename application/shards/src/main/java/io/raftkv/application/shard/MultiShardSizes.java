package io.raftkv.application.shard;

import io.raftkv.application.api.kv.KvRequest;
import io.raftkv.application.api.kv.ReadFailure;
import io.raftkv.application.api.kv.SizesReply;
import io.raftkv.application.api.kv.SizesReply.Gap;
import io.raftkv.application.api.kv.SizesReply.Past;
import io.raftkv.application.api.kv.SizesReply.Place;
import io.raftkv.application.shard.routing.LocalReplicas;
import io.raftkv.application.shard.routing.ReadRouter;
import io.raftkv.application.shard.routing.RetryBudget;
import io.raftkv.application.shard.routing.ShardLocator;
import io.raftkv.application.shard.routing.ShardSpan;
import io.raftkv.application.shard.rpc.RequestContext;
import io.raftkv.domain.shard.Shard;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;

/** One page of sizes. It comes from one group, and leads on to the next. */
record MultiShardSizes(LocalReplicas groups, RequestContext context, KvRequest.ListSizes request) {

  CompletableFuture<SizesReply> run() {
    Place place = request.history();
    RetryBudget retries = new RetryBudget(groups);
    return place == null
        ? retries.repeatWhileMoved(
            request, () -> current(ShardSpan.of(request.ranges(), groups.map())))
        : retries
            .repeatWhileMoved(request, () -> past(place.group()))
            .thenApply(reply -> continued(place, reply));
  }

  private CompletableFuture<SizesReply> current(List<ShardSpan> spans) {
    return read(spans.getFirst())
        .thenCompose(
            reply -> {
              if (reply instanceof ReadFailure || spans.size() == 1) {
                return CompletableFuture.completedFuture(reply);
              }
              return reply.sizes().isEmpty()
                  ? current(spans.subList(1, spans.size()))
                  : CompletableFuture.completedFuture(new SizesReply.Current(reply.sizes(), true));
            });
  }

  private CompletableFuture<SizesReply> read(ShardSpan span) {
    return new ReadRouter(groups, context).read(span.shard(), request.withRanges(span.ranges()));
  }

  private CompletableFuture<SizesReply> past(long group) {
    Shard shard = groups.map().find(group);
    return ShardLocator.byId(group, groups)
        .read(context, request)
        .thenApply(
            result ->
                shard != null
                        && MultiShardChanges.hasNeverServed(shard, request.refusal(result.reply()))
                    ? Past.none(null)
                    : result.reply());
  }

  /** Any group may once have had the keys, so a shard that fails costs only its own history. */
  private SizesReply continued(Place place, SizesReply reply) {
    if (reply instanceof ReadFailure && place.group() == 0) {
      return reply;
    }
    Past page = reply instanceof Past read ? read : Past.none(Gap.UNREADABLE);
    OptionalLong next =
        groups.map().all().stream().mapToLong(Shard::id).filter(id -> id > place.group()).min();
    return page.next() != null || next.isEmpty()
        ? page
        : new Past(page.sizes(), Place.first(place.changes(), next.getAsLong()), page.gap());
  }
}
