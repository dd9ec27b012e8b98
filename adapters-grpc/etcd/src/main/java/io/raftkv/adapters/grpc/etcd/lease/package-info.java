/** The services Lease, Lock and Election. */
@org.jspecify.annotations.NullMarked
package io.raftkv.adapters.grpc.etcd.lease;
