package io.raftkv.client;

import java.time.Duration;

/**
 * A lease that exists. Immutable.
 *
 * @param id a positive number
 * @param timeToLive the time for which a renewal extends the lease
 * @param remaining the time that is left at least, counted from the beginning of the call
 */
public record LeaseState(long id, Duration timeToLive, Duration remaining) {}
