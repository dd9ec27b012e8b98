/** The interactive shell. */
@org.jspecify.annotations.NullMarked
package io.raftkv.client.cli.shell;
