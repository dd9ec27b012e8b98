/**
 * A reader of the files of bbolt, the database in which etcd keeps its data. It knows nothing of
 * etcd or RaftKV.
 */
@org.jspecify.annotations.NullMarked
package io.raftkv.bolt;
