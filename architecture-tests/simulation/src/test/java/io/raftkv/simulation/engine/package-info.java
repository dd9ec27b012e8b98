/** Simulated time, processes and networks. Nothing in this package knows about keys or logs. */
package io.raftkv.simulation.engine;
