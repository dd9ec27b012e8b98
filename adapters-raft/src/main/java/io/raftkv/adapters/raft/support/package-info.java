/** Small operations on files and futures, which the other packages share. */
@org.jspecify.annotations.NullMarked
package io.raftkv.adapters.raft.support;
