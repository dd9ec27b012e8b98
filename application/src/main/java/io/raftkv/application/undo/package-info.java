/** Compares keys with their past, and writes their old values back. */
@org.jspecify.annotations.NullMarked
package io.raftkv.application.undo;
