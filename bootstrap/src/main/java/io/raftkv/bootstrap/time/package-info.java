/** The real clock, timers and random numbers of a node. */
@org.jspecify.annotations.NullMarked
package io.raftkv.bootstrap.time;
