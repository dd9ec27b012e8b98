/**
 * The client table, which remembers the outcomes of requests with an id, so that a retry is applied
 * once.
 */
@org.jspecify.annotations.NullMarked
package io.raftkv.domain.dedup;
