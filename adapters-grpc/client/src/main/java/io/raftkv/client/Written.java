package io.raftkv.client;

/**
 * The result of a write.
 *
 * @param revision the revision of the store that the write made
 * @param version the version of the key, from 1
 */
public record Written(long revision, long version) {}
