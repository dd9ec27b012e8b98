/** The commands backup, restore, import and export. */
@org.jspecify.annotations.NullMarked
package io.raftkv.client.cli.command.data;
