/** The connection of a node to the other site. */
@org.jspecify.annotations.NullMarked
package io.raftkv.bootstrap.standby;
