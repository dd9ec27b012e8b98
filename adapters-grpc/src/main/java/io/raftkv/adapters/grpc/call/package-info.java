/** The handling of calls that the services on the gRPC port share. */
@org.jspecify.annotations.NullMarked
package io.raftkv.adapters.grpc.call;
