/** Compares RaftKV with etcd under a real Kubernetes control plane, and under a simulated one. */
package io.raftkv.benchmarks.controlplane;
