/** The request of a new node to be added to its cluster. */
@org.jspecify.annotations.NullMarked
package io.raftkv.bootstrap.join;
