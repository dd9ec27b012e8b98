/** etcd's Lease, Lock and Election services. */
@org.jspecify.annotations.NullMarked
package io.raftkv.adapters.grpc.etcd.lease;
