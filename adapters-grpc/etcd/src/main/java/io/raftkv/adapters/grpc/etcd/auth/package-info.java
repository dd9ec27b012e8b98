/** The service Auth. */
@org.jspecify.annotations.NullMarked
package io.raftkv.adapters.grpc.etcd.auth;
