/** Nodes in the JVM of another program. Members and users' tests build on this package. */
@org.jspecify.annotations.NullMarked
package io.raftkv.bootstrap.inprocess;
