package io.raftkv.testkit.shard;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.application.api.kv.PageQuery;
import io.raftkv.application.api.kv.PageReply;
import io.raftkv.application.api.kv.ReadConsistency;
import io.raftkv.application.shard.ShardedStores;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** A node that lacks a shard fetches a large page in pieces. */
final class RemoteScanTest extends ShardsTestCase {
  @Test
  void manyKeysOfOneShardCostOneRead() throws InterruptedException {
    split();
    put(store(), "m/1500", "v");
    AtomicInteger requests = new AtomicInteger();
    try (InMemoryGroups remote =
        new InMemoryGroups(
            groups,
            network ->
                (address, request, deadline) -> {
                  requests.incrementAndGet();
                  return network.send(address, request, deadline);
                })) {
      List<KeyRange> keys =
          IntStream.range(1_000, 3_000).mapToObj(i -> KeyRange.of(Key.of("m/" + i))).toList();
      PageQuery query = new PageQuery(keys, 0, false, 9, 1 << 20, ReadConsistency.LINEARIZABLE);
      PageReply reply = new ShardedStores(remote).forCaller(ANYBODY).scan(query).join();
      assertEquals(1, assertInstanceOf(PageReply.Page.class, reply).entries().size());
      assertTrue(requests.get() < 10, requests::toString);
    }
  }

  @Test
  void aPageOfTheLargestValuesHasTheRevisionOfItsKeys() throws InterruptedException {
    long shard = split();
    String largest = "x".repeat(8 << 20);
    put(store(), "m/1", largest);
    put(store(), "m/2", largest);
    long revision = state(shard).view().revision();
    try (InMemoryGroups remote =
        new InMemoryGroups(
            groups,
            network ->
                (address, request, deadline) ->
                    network
                        .send(address, request, deadline)
                        .whenComplete((_, _) -> put(store(), "m/0", "between the pieces")))) {
      PageQuery query =
          new PageQuery(range("m/", "m/9"), false, 9, Long.MAX_VALUE, ReadConsistency.LINEARIZABLE);
      PageReply.Page page =
          assertInstanceOf(
              PageReply.Page.class,
              new ShardedStores(remote).forCaller(ANYBODY).scan(query).join());
      assertEquals(2, page.entries().size());
      assertTrue(state(shard).view().revision() > revision + 1, "one piece had both keys");
      assertEquals(revision, page.currentRevision());
    }
  }
}
