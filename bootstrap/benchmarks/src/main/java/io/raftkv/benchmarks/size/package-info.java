/**
 * Compares what a million keys cost in RaftKV and in etcd: memory, start time and snapshots. Each
 * server is a process of its own, and both hold the same data.
 */
package io.raftkv.benchmarks.size;
