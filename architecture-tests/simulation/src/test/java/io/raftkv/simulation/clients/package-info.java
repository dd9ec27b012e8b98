/**
 * The clients of a simulation. Each runs on a simulated thread and may block. It talks to a random
 * node, often gives up before the reply, and reports to the judge.
 */
package io.raftkv.simulation.clients;
