/** The command bench. */
@org.jspecify.annotations.NullMarked
package io.raftkv.client.cli.command.bench;
