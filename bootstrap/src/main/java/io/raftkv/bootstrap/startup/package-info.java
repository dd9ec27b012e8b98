/** The reasons why a node cannot start, and the guard of the heap during a start. */
@org.jspecify.annotations.NullMarked
package io.raftkv.bootstrap.startup;
