/** The start, the stop and the periodic tasks of a node. */
@org.jspecify.annotations.NullMarked
package io.raftkv.bootstrap.node;
