package io.raftkv.bootstrap.core;

import io.raftkv.application.health.DiskProbe;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/**
 * The signs by which a node knows that its disks work.
 *
 * @param isWriting whether a write to the log's disk is under way
 * @param writes the number of writes to the log's disk that have ended
 */
public record NodeDisks(BooleanSupplier isWriting, LongSupplier writes, DiskProbe data) {}
