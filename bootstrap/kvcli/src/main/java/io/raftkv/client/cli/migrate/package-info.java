/** Copies keys from one store to another, follows its changes and compares the result. */
@org.jspecify.annotations.NullMarked
package io.raftkv.client.cli.migrate;
