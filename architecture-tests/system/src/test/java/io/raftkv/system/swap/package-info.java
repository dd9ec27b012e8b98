/** Swaps of real etcd clusters for RaftKV, whose lives and ends a seed draws. */
package io.raftkv.system.swap;
