/** The terminal, files, processes and text formats that all commands share. */
@org.jspecify.annotations.NullMarked
package io.raftkv.client.cli.io;
