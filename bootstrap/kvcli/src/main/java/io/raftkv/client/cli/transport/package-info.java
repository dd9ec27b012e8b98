/** The requests to servers over HTTP and gRPC, with failover. */
@org.jspecify.annotations.NullMarked
package io.raftkv.client.cli.transport;
