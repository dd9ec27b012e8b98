/**
 * Real Raft nodes in this process, with a network and disks that the test commands. Ratis's threads
 * keep a run from being repeatable, so it is judged by rules that hold in any order of events.
 */
@org.jspecify.annotations.NullMarked
package io.raftkv.system.simulation;
