/** The options, streams and connections that a command gets. */
@org.jspecify.annotations.NullMarked
package io.raftkv.client.cli.context;
