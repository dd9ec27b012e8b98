/** The whole state at one moment, as it is written to snapshots and loaded from them. */
@org.jspecify.annotations.NullMarked
package io.raftkv.domain.snapshot;
