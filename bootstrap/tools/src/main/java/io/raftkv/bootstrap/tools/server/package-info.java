/** The port by which the drill starts a server in its own process. */
@org.jspecify.annotations.NullMarked
package io.raftkv.bootstrap.tools.server;
