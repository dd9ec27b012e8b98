/**
 * The texts that several APIs parse and print: cursors, resume tokens, durations, ids and
 * addresses.
 */
@org.jspecify.annotations.NullMarked
package io.raftkv.application.syntax;
