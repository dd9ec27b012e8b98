/**
 * The write-ahead log of a standalone node. One thread writes, syncs and applies batches and
 * replies to their callers. Recovery runs before it; snapshots and compaction follow behind. {@code
 * io.raftkv.adapters.storage.segment} and {@code io.raftkv.adapters.storage.snapshot} describe the
 * files.
 */
package io.raftkv.adapters.storage.wal;
