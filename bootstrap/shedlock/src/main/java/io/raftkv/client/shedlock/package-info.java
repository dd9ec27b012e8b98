/** The provider of locks for ShedLock. */
@org.jspecify.annotations.NullMarked
package io.raftkv.client.shedlock;
