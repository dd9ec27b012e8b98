/** Runs servers and clusters of the distribution for tests, and sends them requests. */
@org.jspecify.annotations.NullMarked
package io.raftkv.system.harness;
