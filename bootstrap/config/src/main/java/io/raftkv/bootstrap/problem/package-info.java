/** The texts for errors of files. */
@org.jspecify.annotations.NullMarked
package io.raftkv.bootstrap.problem;
