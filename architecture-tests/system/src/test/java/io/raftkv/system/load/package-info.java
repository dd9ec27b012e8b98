/** Clients that keep a cluster busy, and check what it returns. */
@org.jspecify.annotations.NullMarked
package io.raftkv.system.load;
