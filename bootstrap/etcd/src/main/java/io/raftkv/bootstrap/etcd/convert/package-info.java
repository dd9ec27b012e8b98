/** The conversion of etcd's data folders and snapshots into data folders of RaftKV. */
@org.jspecify.annotations.NullMarked
package io.raftkv.bootstrap.etcd.convert;
