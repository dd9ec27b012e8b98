/** Two-phase commit, for writes whose keys are in several groups. */
@org.jspecify.annotations.NullMarked
package io.raftkv.application.shard.txn;
