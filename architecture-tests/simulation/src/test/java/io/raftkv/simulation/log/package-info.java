/**
 * The replicated logs of a simulation. They stand in for Raft, and do whatever the ports allow:
 * unknown outcomes, late commits, replicas that lag, and deposed leaders that go on.
 */
package io.raftkv.simulation.log;
