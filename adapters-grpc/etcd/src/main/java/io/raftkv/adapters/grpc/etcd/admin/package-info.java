/** etcd's Cluster and Maintenance services, with snapshots in etcd's format. */
@org.jspecify.annotations.NullMarked
package io.raftkv.adapters.grpc.etcd.admin;
