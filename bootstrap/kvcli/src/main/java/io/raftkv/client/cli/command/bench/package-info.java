/** The {@code kvcli bench} command: its load generator and its report. */
@org.jspecify.annotations.NullMarked
package io.raftkv.client.cli.command.bench;
