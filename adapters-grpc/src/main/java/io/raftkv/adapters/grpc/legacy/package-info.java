/** The service kvstore.KVStore, for clients of the first RaftKV. */
@org.jspecify.annotations.NullMarked
package io.raftkv.adapters.grpc.legacy;
