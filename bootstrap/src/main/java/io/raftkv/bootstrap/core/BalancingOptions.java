package io.raftkv.bootstrap.core;

import io.raftkv.application.shard.placement.BalancerOptions;
import java.time.Duration;

/**
 * The settings of a node that moves, splits and merges shards.
 *
 * @param leadersEvery the time between two leaderships that this node gives away; 0 for none
 */
public record BalancingOptions(BalancerOptions rules, Duration leadersEvery) {}
