/** Creates certificates for tests while they run. */
@org.jspecify.annotations.NullMarked
package io.raftkv.testkit.tls;
