/**
 * The versions of keys, their ordered index, and the history of changes (multi-version concurrency
 * control).
 */
@org.jspecify.annotations.NullMarked
package io.raftkv.domain.mvcc;
