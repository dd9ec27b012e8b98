/** The settings and the observer that the assembling module gives a node. */
@org.jspecify.annotations.NullMarked
package io.raftkv.adapters.raft.options;
