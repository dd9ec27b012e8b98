/** Tests of clusters with shards. */
@org.jspecify.annotations.NullMarked
package io.raftkv.system.shard;
