/**
 * Creates data folders from backups, from a standalone server's folder, or after the loss of a
 * quorum.
 */
@org.jspecify.annotations.NullMarked
package io.raftkv.adapters.storage.offline.restore;
