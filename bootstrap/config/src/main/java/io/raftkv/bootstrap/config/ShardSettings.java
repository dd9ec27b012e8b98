package io.raftkv.bootstrap.config;

import java.time.Duration;

/** The settings for the replication, balancing, splitting and merging of shards. */
public final class ShardSettings {
  static final SettingTable TABLE = new SettingTable();

  public static final Setting<Long> REPLICAS =
      TABLE.shared(
          "shards.replicas",
          SettingType.number("nodes", 1, 9),
          "3",
          "how many nodes have the keys of a shard; must be the same on all nodes");

  public static final Setting<Duration> REPLACE_AFTER =
      TABLE.shared(
          "shards.replace_after",
          SettingType.DURATION,
          "10m",
          "how long a node may be silent until other nodes get its shards; 0 switches that off");

  public static final Setting<Duration> BALANCE_EVERY =
      TABLE.shared(
          "shards.balance_every",
          SettingType.DURATION,
          "1m",
          "how often replicas may move to even out nodes and zones; 0 switches that off");

  public static final Setting<Duration> BALANCE_LEADERS_EVERY =
      TABLE.shared(
          "shards.balance_leaders_every",
          SettingType.DURATION,
          "5s",
          "how often a node may pass a shard to a less busy leader; 0 switches that off");

  public static final Setting<Long> MOVES_AT_ONCE =
      TABLE.shared(
          "shards.moves_at_once",
          SettingType.number("replicas", 1, 64),
          "4",
          "how many replicas move at one time to repair or to balance");

  public static final Setting<Long> SPLIT_BYTES =
      TABLE.shared(
          "shards.split_bytes",
          SettingType.size(0, Long.MAX_VALUE),
          "0",
          "the memory above which a shard or the first group is split; 0 switches that off");

  public static final Setting<Long> SPLIT_LOAD =
      TABLE.shared(
          "shards.split_load",
          SettingType.number("requests", 0, 1_000_000_000),
          "0",
          "the keys read and written a second above which a group is split; 0 switches that off");

  public static final Setting<Duration> MERGE_AFTER =
      TABLE.shared(
          "shards.merge_after",
          SettingType.DURATION,
          "10m",
          "how long automatic shards are small and quiet until they merge; 0 switches that off");

  public static final Setting<String> ZONE =
      TABLE.own(
          "shards.zone",
          SettingType.TEXT,
          "",
          "this node's rack or zone; the replicas of a shard go to different zones");

  private ShardSettings() {}
}
