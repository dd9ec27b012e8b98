/** Time and random numbers for tests. */
@org.jspecify.annotations.NullMarked
package io.raftkv.testkit.time;
