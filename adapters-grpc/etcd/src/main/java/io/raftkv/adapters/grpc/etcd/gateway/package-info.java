/**
 * etcd's JSON gateway: the same services as JSON over HTTP/1.1, and the pages for health and
 * metrics.
 */
@org.jspecify.annotations.NullMarked
package io.raftkv.adapters.grpc.etcd.gateway;
