/** The store over all shards, and the server for other nodes' requests. */
@org.jspecify.annotations.NullMarked
package io.raftkv.application.shard;
