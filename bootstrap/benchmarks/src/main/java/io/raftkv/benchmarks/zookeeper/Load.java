package io.raftkv.benchmarks.zookeeper;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;

/** The loads of the comparison. */
enum Load {
  PUTS("puts, 64 under way", 64),
  LONE_PUTS("puts, one at a time", 1),
  LOCKS("a free lock, taken and released", 1),
  GETS("linearizable gets, 64 under way", 64),
  STALE_GETS("stale gets, 64 under way", 64);

  static final int KEYS = 10_000;
  private static final int VALUE_BYTES = 100;

  final String title;
  final int underWay;

  Load(String title, int underWay) {
    this.title = title;
    this.underWay = underWay;
  }

  static String key(int number) {
    return "/key-" + number;
  }

  static byte[] newValue() {
    byte[] value = new byte[VALUE_BYTES];
    ThreadLocalRandom.current().nextBytes(value);
    return value;
  }

  /** Sends one request. Blocks only for a lock, which neither client takes asynchronously. */
  CompletableFuture<?> send(NodeClient client) {
    String key = key(ThreadLocalRandom.current().nextInt(KEYS));
    return switch (this) {
      case PUTS, LONE_PUTS -> client.put(key, newValue());
      case GETS -> client.get(key);
      case STALE_GETS -> client.getStale(key);
      case LOCKS -> {
        client.lockAndRelease("/lock");
        yield CompletableFuture.completedFuture(null);
      }
    };
  }
}
