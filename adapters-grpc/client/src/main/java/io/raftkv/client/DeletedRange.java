package io.raftkv.client;

/**
 * The result of the deletion of a range.
 *
 * @param revision the revision of the store after the last key was deleted
 * @param keys the number of deleted keys. If the client had to send the request again while the
 *     server was deleting, keys that the first attempt deleted may be missing from the number
 */
public record DeletedRange(long revision, long keys) {}
