/** The command dump, which prints a log or a snapshot as text or JSON. */
@org.jspecify.annotations.NullMarked
package io.raftkv.bootstrap.tools.dump;
