package io.raftkv.application.health;

import org.jspecify.annotations.Nullable;

/**
 * The progress of a node's parts at one moment.
 *
 * @param writing whether a write to the log's disk is under way
 * @param writes the number of writes that have ended
 * @param committed the last entry that this node knows to be committed
 * @param applied the last entry that this node has applied
 * @param contactMillis the time since the node last heard from its leader, in milliseconds; 0 if it
 *     follows none
 * @param ended whether the node's replica has ended for no known reason
 * @param unheardLeader the member that says that it leads, but whose calls do not arrive; else null
 */
public record ProgressSample(
    boolean writing,
    long writes,
    long committed,
    long applied,
    long contactMillis,
    boolean ended,
    @Nullable String unheardLeader) {}
