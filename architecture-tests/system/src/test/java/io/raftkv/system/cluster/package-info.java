/**
 * Tests of clusters of real server processes: faults, the clients' requests meanwhile, and checks
 * of the answers.
 */
@org.jspecify.annotations.NullMarked
package io.raftkv.system.cluster;
