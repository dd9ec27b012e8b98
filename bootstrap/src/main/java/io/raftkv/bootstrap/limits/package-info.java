/** The monitoring of the limits on the number of connections. */
@org.jspecify.annotations.NullMarked
package io.raftkv.bootstrap.limits;
