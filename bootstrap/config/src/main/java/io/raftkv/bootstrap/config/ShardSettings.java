package io.raftkv.bootstrap.config;

import java.time.Duration;

/** The settings of shards. */
public final class ShardSettings {
  static final SettingTable TABLE = new SettingTable();

  /** The number of nodes that have the keys of a shard. */
  public static final Setting<Long> REPLICAS =
      TABLE.plain(
          "shards.replicas",
          SettingType.number("nodes", 1, 9),
          "3",
          "how many nodes have the keys of a shard; must be the same on all nodes");

  /** The silence of a node after which other nodes get its shards. */
  public static final Setting<Duration> REPLACE_AFTER =
      TABLE.plain(
          "shards.replace_after",
          SettingType.POSITIVE_DURATION,
          "10m",
          "how long a node may be silent until other nodes get its shards");

  /** The time between two moves that give all nodes the same number of shards; 0 for none. */
  public static final Setting<Duration> BALANCE_EVERY =
      TABLE.plain(
          "shards.balance_every",
          SettingType.DURATION,
          "1m",
          "how often a shard may move to a node that has fewer of them; 0 switches that off");

  private ShardSettings() {}
}
