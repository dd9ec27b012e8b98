/** The state and the threads that the parts of a group share. */
@org.jspecify.annotations.NullMarked
package io.raftkv.adapters.raft.group;
