package io.raftkv.application.shard.placement;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/** Tracks the shards or nodes that the balancer leaves alone for a fixed time. For one thread. */
public final class Cooldowns<K> {
  private final Duration length;
  private final Map<K, Long> sinceNanos = new HashMap<>();

  public Cooldowns(Duration length) {
    this.length = length;
  }

  public void begin(K key, long nowNanos) {
    sinceNanos.values().removeIf(since -> nowNanos - since >= length.toNanos());
    sinceNanos.put(key, nowNanos);
  }

  public boolean isOver(K key, long nowNanos) {
    Long since = sinceNanos.get(key);
    return since == null || nowNanos - since >= length.toNanos();
  }
}
