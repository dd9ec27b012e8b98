/** The commands for users, API keys, roles and sessions. */
@org.jspecify.annotations.NullMarked
package io.raftkv.client.cli.command.auth;
