/** Linearizable reads and renewals of leases, for which a quorum confirms the leader. */
@org.jspecify.annotations.NullMarked
package io.raftkv.adapters.raft.read;
