/**
 * Ranges of keys that have a group of their own, and the steps by which keys are transferred
 * between groups.
 */
package io.raftkv.domain.shard;
