/** Times and durations as people type them. */
@org.jspecify.annotations.NullMarked
package io.raftkv.time;
