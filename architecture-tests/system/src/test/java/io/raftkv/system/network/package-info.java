/** The networks of a test's cluster: loopback, or namespaces that can be partitioned. */
@org.jspecify.annotations.NullMarked
package io.raftkv.system.network;
