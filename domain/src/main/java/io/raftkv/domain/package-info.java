/** The deterministic core of the store, without clocks, threads or I/O. */
@org.jspecify.annotations.NullMarked
package io.raftkv.domain;
