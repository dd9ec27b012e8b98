/** The messages between nodes, and their encoding. */
@org.jspecify.annotations.NullMarked
package io.raftkv.adapters.raft.message;
