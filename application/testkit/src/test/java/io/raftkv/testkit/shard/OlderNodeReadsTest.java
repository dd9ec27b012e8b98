package io.raftkv.testkit.shard;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.raftkv.application.api.Refusal;
import io.raftkv.application.api.kv.KeyValueStore;
import io.raftkv.application.api.kv.KvRequest;
import io.raftkv.application.api.kv.PageQuery;
import io.raftkv.application.api.kv.ReadConsistency;
import io.raftkv.application.api.kv.ReadFailure;
import io.raftkv.application.api.kv.SizesReply;
import io.raftkv.application.folder.UsageWalk;
import io.raftkv.application.shard.ShardedStores;
import io.raftkv.application.shard.rpc.ShardRequest;
import io.raftkv.domain.key.Key;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A node asks another one, which does not know times, for the past of a shard. */
final class OlderNodeReadsTest extends ShardsTestCase {
  /** Returns the request as the older node decodes it. */
  private static ShardRequest withoutTime(ShardRequest request) {
    if (!(request.body() instanceof ShardRequest.Execute(var context, var sent, _, _, _, _))) {
      return request;
    }
    KvRequest<?> known =
        switch (sent) {
          case KvRequest.Get get -> new KvRequest.Get(get.key(), get.revision(), get.consistency());
          case KvRequest.Scan(PageQuery query) ->
              new KvRequest.Scan(
                  new PageQuery(
                      query.ranges(), query.revision(), false, 9, 99, query.consistency()));
          default -> throw new AssertionError("an older node cannot decode " + sent);
        };
    return new ShardRequest(request.shard(), new ShardRequest.Execute(context, known));
  }

  @Test
  void theReadsAreRefused() throws InterruptedException {
    split();
    put(store(), "m/1", "now");
    try (InMemoryGroups node =
        new InMemoryGroups(
            groups,
            network ->
                (address, request, deadline) ->
                    network.send(address, withoutTime(request), deadline))) {
      KeyValueStore store = new ShardedStores(node).forCaller(ANYBODY);
      ReadConsistency fresh = ReadConsistency.LINEARIZABLE;
      ReadFailure refused = new ReadFailure.Refused(Refusal.UPGRADING);

      assertEquals(refused, store.getAtTime(Key.of("m/1"), 5, fresh).join());
      assertEquals(
          refused, store.scan(new PageQuery(range("m/", "m/9"), false, 9, 99, fresh).at(5)).join());
      assertEquals(refused, store.history(Key.of("m/1"), Long.MAX_VALUE, 9, fresh).join());
      assertEquals(refused, store.execute(RecentChangesTest.list(9, 1)).join());
      UsageWalk.Counted counted = UsageWalkTest.count(store, 9);
      assertEquals(6, counted.usage().total().bytes());
      assertEquals(List.of(SizesReply.Gap.OLDER_NODE), counted.gaps());
    }
  }
}
