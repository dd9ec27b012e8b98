/** Compares one node and three nodes of RaftKV with as many of etcd, under the same load. */
package io.raftkv.benchmarks.cluster;
