/** The tool that writes the files of a secure cluster. */
@org.jspecify.annotations.NullMarked
package io.raftkv.bootstrap.tools.init;
