/** The probes of the JVM's heap and of the log's disk. */
@org.jspecify.annotations.NullMarked
package io.raftkv.bootstrap.health;
