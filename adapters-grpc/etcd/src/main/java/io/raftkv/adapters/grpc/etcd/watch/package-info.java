/** The service Watch. */
@org.jspecify.annotations.NullMarked
package io.raftkv.adapters.grpc.etcd.watch;
