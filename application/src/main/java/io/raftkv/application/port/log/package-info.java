/** The ports of a replicated log, its state and its snapshots. */
@org.jspecify.annotations.NullMarked
package io.raftkv.application.port.log;
