/** The calls of a client to a node in its own process. Programs do not use this package. */
@org.jspecify.annotations.NullMarked
package io.raftkv.protocol.local;
