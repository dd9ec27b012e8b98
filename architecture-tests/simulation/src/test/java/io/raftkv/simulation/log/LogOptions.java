package io.raftkv.simulation.log;

import java.time.Duration;

/**
 * The limits of one group's log.
 *
 * @param snapshotEvery the number of entries between two snapshots
 * @param timeout the time for which a request waits for a leader, or for an entry
 */
public record LogOptions(int entryBytesMax, int snapshotEvery, Duration timeout) {}
