/** The nodes of a simulation, made of the real use cases, and the faults that they suffer. */
package io.raftkv.simulation.cluster;
