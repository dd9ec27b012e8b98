package io.raftkv.testkit.shard;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.raftkv.application.api.WriteReply;
import io.raftkv.application.shard.watch.ShardedWatches;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Watches at a node that has no shards, and memory for one fetch at a time. */
final class ShardWatchMemoryTest extends ShardsTestCase {
  ShardWatchMemoryTest() {
    super(true);
  }

  private void write(String key, int bytes) {
    assertInstanceOf(WriteReply.Applied.class, put(store(), key, "x".repeat(bytes)));
  }

  /** The initial keys of the first shard come without memory, or with memory. */
  @ParameterizedTest
  @ValueSource(ints = {1, 20_000})
  void changesLeaveTheMemoryToTheInitialKeysThatTheyWaitFor(int bytes) throws Exception {
    var _ = split(range("m", "n"));
    var _ = split(range("n", "o"));
    write("m", bytes);
    for (int i = 0; i < 20; i++) {
      write("n" + i, 500_000);
    }
    ShardWatcher watcher = new ShardWatcher(range("m", "o"));
    watcher.shared = new ShardedWatches(clientNode, clientNode.watching(), 1);
    watcher.setReady(false);
    var _ = watcher.open(clientNode, 0, true, null);
    write("m", 20_000);
    watcher.setReady(true);
    assertEquals(1, watcher.await(1).size());
  }

  @Test
  void keysThatHaveComeLeaveTheMemoryToTheirEarlierChanges() throws Exception {
    long source = split(range("m", "n"));
    long target = split(range("n", "o"));
    ShardWatcher watcher = new ShardWatcher(range("m", "o"));
    watcher.shared = new ShardedWatches(clientNode, clientNode.watching(), 1);
    watcher.begin(clientNode).setReady(false);
    write("n", 1); // waits for the watcher, so that nothing more of the target is fetched
    for (int i = 0; i < 10; i++) {
      write("m", 300_000);
    }
    merge(source, target);
    write("m", 20_000);
    watcher.setReady(true);
    assertEquals(12, watcher.await(12).size());
  }
}
