/** Compares RaftKV with ZooKeeper, each through its own Java client. */
package io.raftkv.benchmarks.zookeeper;
