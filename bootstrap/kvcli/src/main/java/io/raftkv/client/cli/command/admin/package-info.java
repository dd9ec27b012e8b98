/** The commands for nodes, the cluster and shards. */
@org.jspecify.annotations.NullMarked
package io.raftkv.client.cli.command.admin;
