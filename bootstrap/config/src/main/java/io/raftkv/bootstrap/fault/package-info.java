/** Failures outside the program, in the words of operators. */
@org.jspecify.annotations.NullMarked
package io.raftkv.bootstrap.fault;
