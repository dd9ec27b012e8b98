/** The store that in-process benchmarks measure, and its keys and values. */
package io.raftkv.benchmarks.store;
