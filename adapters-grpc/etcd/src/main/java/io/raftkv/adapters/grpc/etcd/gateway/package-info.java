/** The same services as JSON over HTTP/1.1. */
@org.jspecify.annotations.NullMarked
package io.raftkv.adapters.grpc.etcd.gateway;
