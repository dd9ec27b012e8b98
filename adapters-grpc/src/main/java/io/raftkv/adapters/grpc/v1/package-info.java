/** The services of raftkv.v1. */
@org.jspecify.annotations.NullMarked
package io.raftkv.adapters.grpc.v1;
