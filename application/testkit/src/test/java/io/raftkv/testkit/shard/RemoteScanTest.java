package io.raftkv.testkit.shard;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.application.api.kv.PageQuery;
import io.raftkv.application.api.kv.PageReply;
import io.raftkv.application.api.kv.ReadConsistency;
import io.raftkv.application.shard.ShardedStores;
import org.junit.jupiter.api.Test;

/** A node that lacks a shard fetches a large page in pieces. */
final class RemoteScanTest extends ShardsTestCase {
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
