/** The command-line client {@code kvcli}, for people and scripts. */
@org.jspecify.annotations.NullMarked
package io.raftkv.client.cli;
