package io.raftkv.bootstrap.core;

import io.raftkv.application.fairness.FairnessOptions;
import io.raftkv.application.group.GroupOptions;
import io.raftkv.application.shard.host.HostOptions;
import java.time.Duration;

/**
 * The settings of a node's groups and tasks.
 *
 * @param hasPeers false for a standalone server
 * @param first the options of the first group, from which those of the shards follow
 * @param shardBatchBytes the size of the largest batch of a shard
 * @param watchReadBytes the memory for history that watches read ahead
 * @param fetchBytes the memory for changes that watches fetch from other nodes
 * @param historyRetention the age at which history is compacted; zero for never
 * @param eraseInterval the time between two erasures that nobody has requested; zero for none
 * @param electionTimeout the longest time that a follower waits for a silent leader
 */
public record NodeOptions(
    boolean hasPeers,
    HostOptions host,
    GroupOptions first,
    long shardBatchBytes,
    long watchReadBytes,
    long fetchBytes,
    Duration historyRetention,
    Duration eraseInterval,
    Duration electionTimeout,
    FairnessOptions fairness) {}
