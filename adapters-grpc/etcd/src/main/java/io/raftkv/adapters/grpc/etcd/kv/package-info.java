/** etcd's KV service: ranges, writes and transactions. */
@org.jspecify.annotations.NullMarked
package io.raftkv.adapters.grpc.etcd.kv;
