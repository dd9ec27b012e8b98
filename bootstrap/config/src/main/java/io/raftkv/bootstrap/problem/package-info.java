/** The messages for I/O errors, with advice for the operator. */
@org.jspecify.annotations.NullMarked
package io.raftkv.bootstrap.problem;
