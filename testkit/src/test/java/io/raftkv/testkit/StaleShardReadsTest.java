package io.raftkv.testkit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.raftkv.application.api.KeyValueStore;
import io.raftkv.application.api.ReadConsistency;
import io.raftkv.application.api.ReadReply;
import io.raftkv.application.shard.ShardedStores;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.Value;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Stale reads of a shard on other nodes do not go back if a lagging replica answers them. */
final class StaleShardReadsTest extends ShardsTestCase {
  private long shard;
  private int entriesWithOldValue;

  StaleShardReadsTest() {
    super(true);
  }

  @BeforeEach
  void writeOldValue() throws InterruptedException {
    shard = split();
    await(
        "the asked node knows that the move has ended",
        () -> asked.map().live().stream().anyMatch(it -> it.id() == shard && !it.isMoving()));
    put(elsewhere(), "m/a", "old");
    entriesWithOldValue = groups.entries(shard);
  }

  private KeyValueStore elsewhere() {
    return new ShardedStores(groups).forCaller(ANYBODY);
  }

  private Value readStale() {
    ReadReply reply = store().get(Key.of("m/a"), ReadConsistency.STALE).join();
    return assertInstanceOf(ReadReply.Found.class, reply).versioned().value();
  }

  private Value readFromLaggingReplica() {
    groups.restart(shard, entriesWithOldValue);
    return readStale();
  }

  @Test
  void aReadMayMissWhatThisNodeHasNeverShown() {
    assertEquals(Value.of("old"), readStale());
    put(elsewhere(), "m/a", "new");
    assertEquals(Value.of("old"), readFromLaggingReplica());
  }

  @Test
  void aReadShowsWhatAnEarlierReadHasShown() {
    put(elsewhere(), "m/a", "new");
    assertEquals(Value.of("new"), readStale());
    assertEquals(Value.of("new"), readFromLaggingReplica());
  }

  @Test
  void aReadShowsWhatThisNodeHasAcknowledged() {
    assertEquals(Value.of("old"), readStale());
    put(store(), "m/a", "new");
    assertEquals(Value.of("new"), readFromLaggingReplica());
  }

  @Test
  void theFirstReadShowsWhatThisNodeMayHaveShownBeforeItsStart() {
    put(elsewhere(), "m/a", "new");
    assertEquals(Value.of("new"), readFromLaggingReplica());
  }
}
