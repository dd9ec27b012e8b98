/** Backups that are consistent over all groups. */
@org.jspecify.annotations.NullMarked
package io.raftkv.application.shard.backup;
