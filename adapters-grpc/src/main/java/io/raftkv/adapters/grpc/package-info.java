/**
 * The gRPC API: the services of {@code raftkv.v1}, and the service for clients of the first RaftKV.
 * {@link io.raftkv.adapters.grpc.call.AuthInterceptor} checks the caller of each call. Calls block
 * no thread. Errors have the same codes as in the HTTP API.
 */
@org.jspecify.annotations.NullMarked
package io.raftkv.adapters.grpc;
