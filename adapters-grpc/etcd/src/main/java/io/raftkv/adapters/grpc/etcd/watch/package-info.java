/** etcd's Watch service. */
@org.jspecify.annotations.NullMarked
package io.raftkv.adapters.grpc.etcd.watch;
