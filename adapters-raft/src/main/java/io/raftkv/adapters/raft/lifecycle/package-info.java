/** The start of a replica, the creation of a cluster, joining, and supervision. */
@org.jspecify.annotations.NullMarked
package io.raftkv.adapters.raft.lifecycle;
