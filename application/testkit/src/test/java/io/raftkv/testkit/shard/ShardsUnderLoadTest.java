package io.raftkv.testkit.shard;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.application.api.WriteReply;
import io.raftkv.application.api.kv.KeyValueStore;
import io.raftkv.application.api.kv.ReadConsistency;
import io.raftkv.application.api.kv.ReadFailure;
import io.raftkv.application.api.kv.ReadReply;
import io.raftkv.application.api.watch.WatchSignal;
import io.raftkv.application.shard.ShardedStores;
import io.raftkv.domain.command.Outcome;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntConsumer;
import org.junit.jupiter.api.Test;

/** Keys that move between groups while clients read, write and watch them, at two nodes. */
final class ShardsUnderLoadTest extends ShardsTestCase {
  private static final List<String> PREFIXES = List.of("a", "m", "n", "o");
  private static final int ROUNDS = 4;

  /**
   * The most writes during one transfer. All writes together fit into the history, on any machine.
   */
  private static final int WRITES_PER_MOVE = 2_000;

  private final Semaphore allowed = new Semaphore(0);
  private final Map<String, Integer> counted = new ConcurrentHashMap<>();
  private final Queue<String> problems = new ConcurrentLinkedQueue<>();
  private final List<Thread> threads = new ArrayList<>();
  private volatile boolean stops;

  ShardsUnderLoadTest() {
    super(true);
  }

  /**
   * Each client counts its own keys up. No count may be lost, doubled, or delivered out of order.
   */
  @Test
  void keysMoveWhileClientsUseThem() throws Exception {
    List<ShardWatcher> watchers = new ArrayList<>();
    try {
      for (KeyRange range : List.of(KeyRange.ALL, range("m", "p"), range("n", "o"))) {
        ShardWatcher restless = new ShardWatcher(range).begin(groups);
        repeat(20, turn -> restless.resume(node(turn)));
        watchers.addAll(
            List.of(
                restless,
                new ShardWatcher(range).begin(groups),
                new ShardWatcher(range).begin(clientNode)));
      }
      repeat(
          20,
          turn -> {
            ShardWatcher late = new ShardWatcher(KeyRange.ALL).begin(node(turn));
            var _ = late.await(0);
            late.disconnect();
          });
      for (int i = 0; i < 4; i++) {
        startClient(i);
      }
      for (int round = 0; round < ROUNDS; round++) {
        moveAround(round % 2 == 0);
      }
    } finally {
      stops = true;
      for (Thread thread : threads) {
        thread.join();
      }
    }
    assertEquals(List.of(), List.copyOf(problems));
    watchers.add(
        new ShardWatcher(range("m", "p")).open(clientNode, 1, false, null)); // all from history
    watchers.forEach(this::check);
    assertEquals(6 * ROUNDS, logged.size(), logged.toString());
  }

  private InMemoryGroups node(int turn) {
    return turn % 2 == 0 ? groups : clientNode;
  }

  private void moveAround(boolean joinsNeighbours) throws InterruptedException {
    awaitWrites();
    long left = split(range("m", "p"));
    awaitWrites();
    long middle = split(range("n", "p"));
    awaitWrites();
    long right = split(range("o", "p"));
    awaitWrites();
    merge(middle, joinsNeighbours ? left : 0);
    awaitWrites();
    merge(left, joinsNeighbours ? right : 0);
    awaitWrites();
    merge(right);
  }

  private void awaitWrites() {
    allowed.drainPermits();
    allowed.release(WRITES_PER_MOVE);
    await(
        "writes go on",
        () -> !problems.isEmpty() || allowed.availablePermits() < WRITES_PER_MOVE - 50);
    assertEquals(List.of(), List.copyOf(problems));
  }

  private void startClient(int client) {
    KeyValueStore store = new ShardedStores(node(client)).forCaller(ANYBODY);
    repeat(
        1,
        turn -> {
          for (String prefix : PREFIXES) {
            if (allowed.tryAcquire()) {
              count(store, prefix + client + "-" + turn % 3);
            }
          }
        });
  }

  /**
   * Repeats a step on a thread of the platform: busy virtual threads never make room for others.
   */
  private void repeat(long pauseMillis, IntConsumer step) {
    threads.add(
        Thread.ofPlatform()
            .daemon()
            .uncaughtExceptionHandler(
                (_, error) -> problems.add(error + " at " + List.of(error.getStackTrace())))
            .start(
                () -> {
                  for (int turn = 0; !stops; turn++) {
                    step.accept(turn);
                    LockSupport.parkNanos(pauseMillis * 1_000_000);
                  }
                }));
  }

  private void check(ShardWatcher watcher) {
    Map<String, Integer> expected = new HashMap<>(counted);
    expected.keySet().removeIf(key -> !watcher.range.contains(Key.of(key)));
    Map<String, Integer> delivered = new HashMap<>();
    for (String change : watcher.await(expected.values().stream().mapToInt(count -> count).sum())) {
      String key = change.substring(0, change.indexOf('='));
      assertEquals(key + "=" + delivered.merge(key, 1, Integer::sum), change);
    }
    assertEquals(expected, delivered);
    long claimed = 0;
    for (WatchSignal signal : watcher.signals) {
      if (signal instanceof WatchSignal.Opened(long revision)) {
        claimed = Math.max(claimed, revision);
      } else if (signal instanceof WatchSignal.Changed changed) {
        assertTrue(
            changed.of().revision() > claimed, "a change came after " + claimed + " was complete");
      }
    }
  }

  private void count(KeyValueStore store, String key) {
    int next = counted.getOrDefault(key, 0) + 1;
    ReadReply read = store.get(Key.of(key), ReadConsistency.LINEARIZABLE).join();
    String found =
        read instanceof ReadReply.Found(var versioned, long _)
            ? new String(versioned.value().toByteArray(), StandardCharsets.UTF_8)
            : "0";
    if (read instanceof ReadFailure || !found.equals(Integer.toString(next - 1))) {
      problems.add("read " + read + " of " + key + " before write " + next);
    }
    if (put(store, key, Integer.toString(next))
        instanceof WriteReply.Applied(Outcome.Written(long _, long version))) {
      if (version != next) {
        problems.add("version " + version + " of " + key + " after write " + next);
      }
      counted.put(key, next);
    } else {
      problems.add("write " + next + " of " + key + " failed");
    }
  }
}
