/** The use of one replicated log: group commit for writes, and the gate for reads. */
@org.jspecify.annotations.NullMarked
package io.raftkv.application.log;
