/** The commands for leases, locks and elections. */
@org.jspecify.annotations.NullMarked
package io.raftkv.client.cli.command.lock;
