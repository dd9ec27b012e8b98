/** Changes of the members and of the leader. */
@org.jspecify.annotations.NullMarked
package io.raftkv.adapters.raft.membership;
