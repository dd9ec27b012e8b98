package io.raftkv.application.shard.host;

import io.raftkv.domain.mvcc.Retention;

/**
 * The settings of a {@link ReplicaHost}: the node's id and zone, and the memory for its groups.
 *
 * @param retention the history that all groups together may keep. Its blocks get more than its
 *     bytes only as far as the keys leave room
 * @param quotaBytes the size that the keys of all groups together may have
 * @param heapQuotaBytes the part of that size that may lie in the heap
 * @param shardsMax the number of replicas of shards that fit into the process
 * @param entryBytesMax the size of the largest entry in the log of a shard
 * @param remotePageBytes the most memory for a page from other nodes
 */
public record HostOptions(
    String nodeId,
    String zone,
    Retention retention,
    long quotaBytes,
    long heapQuotaBytes,
    long shardsMax,
    int entryBytesMax,
    long remotePageBytes) {}
