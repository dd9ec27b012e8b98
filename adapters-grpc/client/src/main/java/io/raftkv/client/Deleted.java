package io.raftkv.client;

/**
 * The result of a deletion. The key does not exist any more.
 *
 * @param revision the revision of the store after the deletion
 * @param existed whether the key existed before
 */
public record Deleted(long revision, boolean existed) {}
