/** Fakes of the ports that access control needs. */
@org.jspecify.annotations.NullMarked
package io.raftkv.testkit.access;
