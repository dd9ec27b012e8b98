package io.raftkv.testkit.shard;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.application.api.kv.KeyValueStore;
import io.raftkv.application.api.kv.ReadConsistency;
import io.raftkv.application.api.kv.ReadReply;
import io.raftkv.application.api.watch.Watch;
import io.raftkv.application.api.watch.WatchQuery;
import io.raftkv.application.api.watch.WatchSignal;
import io.raftkv.application.api.watch.Watcher;
import io.raftkv.application.shard.ShardedStores;
import io.raftkv.application.shard.control.ShardAdminService;
import io.raftkv.application.shard.placement.BalancerOptions;
import io.raftkv.application.shard.watch.ShardedWatches;
import io.raftkv.application.watch.WatchPermit;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.Precondition;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.key.Value;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Stale reads of a shard on other nodes do not go back if a lagging replica answers them. */
final class StaleShardReadsTest extends ShardsTestCase {
  private static final Key KEY = Key.of("m/a");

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
        () -> clientNode.map().live().stream().anyMatch(it -> it.id() == shard && !it.isMoving()));
    put(elsewhere(), "m/a", "old");
    entriesWithOldValue = groups.entries(shard);
  }

  private KeyValueStore elsewhere() {
    return new ShardedStores(groups).forCaller(ANYBODY);
  }

  private Value readStale() {
    ReadReply reply = store().get(KEY, ReadConsistency.STALE).join();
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

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aReadShowsWhatAWatchHasShown(boolean withInitialKeys) throws InterruptedException {
    assertEquals(Value.of("old"), readStale());
    put(elsewhere(), "m/a", "new");
    BlockingQueue<WatchSignal> signals = new LinkedBlockingQueue<>();
    long start = withInitialKeys ? 0 : state(shard).view().revision();
    Watch watch =
        new ShardedWatches(clientNode, clientNode.watching(), 1 << 20)
            .under(() -> WatchPermit.FULL)
            .open(
                new WatchQuery(
                    KeyRange.of(KEY), Set.of(), start, 0, withInitialKeys, Duration.ofDays(1)),
                new Watcher() {
                  @Override
                  public boolean isReady() {
                    return true;
                  }

                  @Override
                  public void next(WatchSignal signal) {
                    signals.add(signal);
                  }
                });
    assertInstanceOf(WatchSignal.Opened.class, signals.poll(10, TimeUnit.SECONDS));
    Class<?> shown = withInitialKeys ? WatchSignal.Initial.class : WatchSignal.Changed.class;
    assertInstanceOf(shown, signals.poll(10, TimeUnit.SECONDS));
    watch.cancel();
    assertEquals(Value.of("new"), readFromLaggingReplica());
  }

  /** Requests whose replies show that the key is gone, but have no revision of its shard. */
  enum Undated {
    REVOCATION,
    KEYS_OF_LEASE,
    FAILED_CONDITION
  }

  @ParameterizedTest
  @EnumSource
  void aReadShowsWhatAReplyWithoutARevisionHasShown(Undated request) {
    elsewhere().leases().grant(Duration.ofHours(1), 1).join();
    elsewhere().put(new Command.Put(KEY, Value.of("old"), 0, Precondition.NONE, 1), null).join();
    entriesWithOldValue = groups.entries(shard);
    assertEquals(Value.of("old"), readStale());
    if (request != Undated.REVOCATION) {
      elsewhere().delete(KEY, Precondition.NONE, null).join();
    }
    var _ =
        switch (request) {
          case REVOCATION -> store().leases().revoke(1).join();
          case KEYS_OF_LEASE -> store().leases().show(1, 10).join();
          case FAILED_CONDITION -> store().delete(KEY, new Precondition.Exists(), null).join();
        };
    groups.restart(shard, entriesWithOldValue);
    assertInstanceOf(ReadReply.NotFound.class, store().get(KEY, ReadConsistency.STALE).join());
  }

  @Test
  void theListOfShardsDoesNotGoBackWithAReplica() {
    ShardAdminService admin =
        new ShardAdminService(
            groups, new BalancerOptions(1, 1, Duration.ZERO, Duration.ZERO, 0, 0, Duration.ZERO));
    put(elsewhere(), "m/a", "new");
    long revision = state(shard).view().revision();
    assertEquals(revision, admin.list().getLast().revision());
    groups.restart(shard, entriesWithOldValue);
    assertEquals(revision, admin.list().getLast().revision());
  }

  @Test
  void aRecentViewDescribesNoGroupAgainWithinASecond() {
    var stats = groups.shardClient().stats();
    long began = groups.nanoTime();
    long revision = stats.clusterView().group(shard).revision();
    put(elsewhere(), "m/a", "new");
    long recent = stats.recentView().group(shard).revision();
    assertTrue(recent == revision || groups.nanoTime() - began > 1_000_000_000);
    assertTrue(stats.clusterView().group(shard).revision() > revision);
  }
}
