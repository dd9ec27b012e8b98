/** Tests of the web console in a browser. */
@org.jspecify.annotations.NullMarked
package io.raftkv.system.console;
