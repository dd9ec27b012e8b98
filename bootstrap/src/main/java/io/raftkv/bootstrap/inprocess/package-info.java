/** Nodes in the JVM of another program. The module for users' tests builds on this package. */
@org.jspecify.annotations.NullMarked
package io.raftkv.bootstrap.inprocess;
