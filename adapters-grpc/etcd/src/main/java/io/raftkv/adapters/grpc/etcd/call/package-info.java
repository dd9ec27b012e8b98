/** The handling of calls that all of etcd's services share. */
@org.jspecify.annotations.NullMarked
package io.raftkv.adapters.grpc.etcd.call;
