/** The transfer of a range of keys between groups, in a split or merge. */
@org.jspecify.annotations.NullMarked
package io.raftkv.application.shard.transfer;
