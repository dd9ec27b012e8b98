/** Runs the commands that the manual shows. */
@org.jspecify.annotations.NullMarked
package io.raftkv.system.manual;
