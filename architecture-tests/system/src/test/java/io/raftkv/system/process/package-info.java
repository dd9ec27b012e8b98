/** Tests of one server's process: starts, stops, kills, and exhausted resources. */
@org.jspecify.annotations.NullMarked
package io.raftkv.system.process;
