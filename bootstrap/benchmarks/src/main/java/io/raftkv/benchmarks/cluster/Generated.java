package io.raftkv.benchmarks.cluster;

/**
 * The result of a load generator's run.
 *
 * @param requests the number of answered requests
 * @param seconds the duration of the run
 * @param p50Micros the median latency
 * @param p99Micros the 99th percentile of the latencies
 * @param failed the number of requests that the generator counted as failed
 * @param inFlight the number of requests in flight when the generator stopped, which a server may
 *     count as failed
 */
record Generated(
    long requests, double seconds, double p50Micros, double p99Micros, long failed, int inFlight) {}
