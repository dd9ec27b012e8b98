/**
 * Whole clusters in one thread and in simulated time, from a seed. {@link
 * io.raftkv.simulation.Simulation} is one run; {@code docs/simulation.md} explains the parts.
 */
package io.raftkv.simulation;
