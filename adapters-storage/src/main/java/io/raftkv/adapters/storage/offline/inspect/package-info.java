/** Verifies and dumps data folders and backups. */
@org.jspecify.annotations.NullMarked
package io.raftkv.adapters.storage.offline.inspect;
