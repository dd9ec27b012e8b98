package io.raftkv.application.shard;

import io.raftkv.application.api.Refusal;
import io.raftkv.application.api.kv.ChangeSelection;
import io.raftkv.application.api.kv.ChangesReply;
import io.raftkv.application.api.kv.ChangesReply.Position;
import io.raftkv.application.api.kv.ChangesReply.Row;
import io.raftkv.application.api.kv.ChangesReply.Rows;
import io.raftkv.application.api.kv.KvRequest;
import io.raftkv.application.api.kv.ReadFailure;
import io.raftkv.application.shard.routing.LocalReplicas;
import io.raftkv.application.shard.routing.RetryBudget;
import io.raftkv.application.shard.routing.ShardLocator;
import io.raftkv.application.shard.rpc.RequestContext;
import io.raftkv.domain.shard.Shard;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One page of the recent changes of all groups, merged by time. Any group may once have had the
 * keys.
 */
record MultiShardChanges(
    LocalReplicas groups, RequestContext context, KvRequest.ListChanges request) {

  CompletableFuture<ChangesReply> run() {
    // The first group goes first: this node then knows all earlier shards and revocations.
    return new RetryBudget(groups)
        .repeatWhileMoved(request, () -> read(0).thenCompose(this::withShards));
  }

  private CompletableFuture<ChangesReply> withShards(ChangesReply first) {
    CompletableFuture<ChangesReply> all = CompletableFuture.completedFuture(first);
    ChangeSelection only = request.only();
    if (first instanceof Rows
        && only != null
        && only.revisions().stream().anyMatch(this::isOfNoGroup)) {
      return CompletableFuture.completedFuture(new ReadFailure.NotYet(0));
    }
    if (first instanceof Rows) {
      for (Shard shard : groups.map().all()) {
        if (only != null && only.within(shard.id()).isEmpty()) {
          continue;
        }
        all =
            all.thenCombine(
                read(shard.id()),
                (known, next) ->
                    hasNeverServed(shard, request.refusal(next)) ? known : merged(known, next));
      }
    }
    return all;
  }

  private boolean isOfNoGroup(ChangeSelection.Revisions revisions) {
    return revisions.group() != 0 && groups.map().find(revisions.group()) == null;
  }

  /** The group of a split that is new, or was cancelled early, may not exist. */
  static boolean hasNeverServed(Shard shard, @Nullable Refusal why) {
    return why == Refusal.MOVED
        && (shard.stage() == Shard.Stage.FILLING
            || (shard.stage() != Shard.Stage.SERVING && shard.epoch() == 0));
  }

  private CompletableFuture<ChangesReply> read(long id) {
    Position before = request.before();
    Position own =
        id == before.group()
            ? before
            : Position.after(id < before.group() ? before.millis() : before.millis() - 1);
    ChangeSelection only = request.only();
    return ShardLocator.byId(id, groups)
        .read(context, request.withBefore(own).withOnly(only == null ? null : only.within(id)))
        .thenApply(
            result ->
                result.reply() instanceof Rows(List<Row> rows, Position next, long dropped)
                    ? new Rows(rows, next == null ? null : next.inGroup(id), dropped)
                        .map(row -> row.inGroup(id))
                    : result.reply());
  }

  /** A group that has stopped early may have the next row, so the merged page ends there. */
  private ChangesReply merged(ChangesReply one, ChangesReply other) {
    if (!(one instanceof Rows left)) {
      return one;
    }
    if (!(other instanceof Rows right)) {
      return other;
    }
    Position end =
        Stream.concat(Stream.ofNullable(left.next()), Stream.ofNullable(right.next()))
            .max(Comparator.naturalOrder())
            .orElse(null);
    List<Row> rows =
        Stream.concat(left.rows().stream(), right.rows().stream())
            .filter(row -> end == null || row.position().compareTo(end) >= 0)
            .sorted(Comparator.comparing(Row::position).reversed())
            .toList();
    long dropped = Math.max(left.droppedMillis(), right.droppedMillis());
    long keyBytes = 0;
    for (int count = 1; count < rows.size(); count++) {
      Row last = rows.get(count - 1);
      keyBytes += last.key().size();
      if (count >= request.limit() || keyBytes >= ChangesReply.KEY_BYTES_MAX) {
        return new Rows(rows.subList(0, count), last.position(), dropped);
      }
    }
    return new Rows(rows, end, dropped);
  }
}
