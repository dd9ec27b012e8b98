/** The latency of writes while snapshots are taken. */
package io.raftkv.benchmarks.snapshot;
