/** The settings of the port for clients of etcd. */
@org.jspecify.annotations.NullMarked
package io.raftkv.adapters.grpc.etcd.options;
