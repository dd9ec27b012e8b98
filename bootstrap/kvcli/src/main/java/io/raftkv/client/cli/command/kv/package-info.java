/** The commands for keys, transactions and watches. */
@org.jspecify.annotations.NullMarked
package io.raftkv.client.cli.command.kv;
