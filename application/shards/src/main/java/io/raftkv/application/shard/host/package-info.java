/** Opens and removes this node's replicas of shards, and divides the memory between them. */
package io.raftkv.application.shard.host;
