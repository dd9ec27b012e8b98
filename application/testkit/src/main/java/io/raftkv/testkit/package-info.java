/** Fakes of the ports, and test suites that every adapter of a port must pass. */
@org.jspecify.annotations.NullMarked
package io.raftkv.testkit;
