/** The server that all gRPC APIs share: sockets, TLS, admission, metrics and bounds on memory. */
@org.jspecify.annotations.NullMarked
package io.raftkv.adapters.grpc.server;
