/**
 * A reader of the files of bbolt, and of the buckets in which etcd keeps its data there. It knows
 * nothing of RaftKV.
 */
@org.jspecify.annotations.NullMarked
package io.raftkv.bolt;
