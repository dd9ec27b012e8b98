/** Watches that follow their keys from group to group. */
@org.jspecify.annotations.NullMarked
package io.raftkv.application.shard.watch;
