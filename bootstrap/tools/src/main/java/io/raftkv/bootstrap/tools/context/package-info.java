/** The streams, progress bars, errors and options for keys that all tools share. */
@org.jspecify.annotations.NullMarked
package io.raftkv.bootstrap.tools.context;
