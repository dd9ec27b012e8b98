package io.raftkv.testkit.shard;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.raftkv.application.api.Refusal;
import io.raftkv.application.api.WriteReply;
import io.raftkv.application.api.kv.KeyValueStore;
import io.raftkv.application.api.kv.ReadConsistency;
import io.raftkv.application.shard.ShardedStores;
import io.raftkv.application.shard.rpc.ShardRequest;
import io.raftkv.application.shard.rpc.ShardResponse;
import io.raftkv.application.shard.rpc.ShardTransport;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.shard.ShardCommand;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A node that stops leaves no write of another node in doubt. */
final class StoppingReplicaTest extends ShardsTestCase {
  private final List<ShardRequest> sent = new CopyOnWriteArrayList<>();
  private long shard;

  @BeforeEach
  void createShard() throws InterruptedException {
    shard = split();
  }

  private InMemoryGroups otherNode(UnaryOperator<ShardTransport> faults) {
    InMemoryGroups node = new InMemoryGroups(groups, faults);
    await("the node knows the shard", () -> node.map().all().equals(groups.map().all()));
    return node;
  }

  private ShardTransport recording(ShardTransport network) {
    return (address, request, timeout) -> {
      sent.add(request);
      return network.send(address, request, timeout);
    };
  }

  private static KeyValueStore storeOf(InMemoryGroups node) {
    return new ShardedStores(node).forCaller(ANYBODY);
  }

  @Test
  void theDrainEndsAfterAnOpenWrite() {
    AtomicBoolean endedEarly = new AtomicBoolean(true);
    groups.fail(
        shard,
        _ -> {
          endedEarly.set(groups.server.drain().isDone());
          return null;
        });
    try (InMemoryGroups node = otherNode(network -> network)) {
      assertInstanceOf(WriteReply.Applied.class, put(storeOf(node), "m/a", "1"));
    }
    assertFalse(endedEarly.get());
    await("the drain ends", () -> groups.server.drain().isDone());
  }

  @Test
  void aDrainedNodeRefusesWritesAndServesReads() {
    try (InMemoryGroups node = otherNode(this::recording)) {
      put(storeOf(node), "m/a", "1");
      ShardRequest write = sent.getLast();
      storeOf(node).get(Key.of("m/a"), ReadConsistency.LINEARIZABLE).join();
      ShardRequest read = sent.getLast();
      int entries = groups.entries(shard);

      groups.server.drain().join();

      assertEquals(Refusal.SHUTTING_DOWN, groups.server.respond(write).join().refusal());
      assertEquals(entries, groups.entries(shard));
      assertNull(groups.server.respond(read).join().refusal());
    }
  }

  @Test
  void aStoppingNodeIsAskedLast() {
    step(new ShardCommand.SetReplicas(shard, Map.of("n1", "host:1", "n3", "host:3")));
    List<String> asked = new CopyOnWriteArrayList<>();
    ShardResponse stopping =
        new ShardResponse.Written(new WriteReply.Refused(Refusal.SHUTTING_DOWN));
    try (InMemoryGroups node =
        otherNode(
            network ->
                (address, request, timeout) -> {
                  asked.add(address);
                  return asked.size() == 1
                      ? CompletableFuture.completedFuture(stopping)
                      : network.send(address, request, timeout);
                })) {
      assertInstanceOf(WriteReply.Applied.class, put(storeOf(node), "m/a", "1"));
      assertEquals(asked.reversed(), node.shardClient().addresses(groups.map().live().getFirst()));
    }
  }
}
