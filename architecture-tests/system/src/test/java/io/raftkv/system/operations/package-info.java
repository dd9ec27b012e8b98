/** The seeded test of the procedures of operators, and of their mistakes. */
@org.jspecify.annotations.NullMarked
package io.raftkv.system.operations;
