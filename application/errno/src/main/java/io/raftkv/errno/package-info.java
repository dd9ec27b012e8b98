/** The texts of the operating system's errors. */
@org.jspecify.annotations.NullMarked
package io.raftkv.errno;
