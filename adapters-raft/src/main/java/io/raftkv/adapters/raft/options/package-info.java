/** The settings of the peer network and of a Raft group, and the observer for metrics. */
@org.jspecify.annotations.NullMarked
package io.raftkv.adapters.raft.options;
