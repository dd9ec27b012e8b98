/** etcd's checks of health, and gRPC's health service. */
@org.jspecify.annotations.NullMarked
package io.raftkv.adapters.grpc.etcd.health;
