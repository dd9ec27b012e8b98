/** etcd's Auth service. */
@org.jspecify.annotations.NullMarked
package io.raftkv.adapters.grpc.etcd.auth;
