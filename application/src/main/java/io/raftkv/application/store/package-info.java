/** The reads and writes of one group. */
@org.jspecify.annotations.NullMarked
package io.raftkv.application.store;
