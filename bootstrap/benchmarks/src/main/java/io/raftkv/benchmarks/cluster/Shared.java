package io.raftkv.benchmarks.cluster;

/**
 * The counters of a cluster since its start. They show how many requests share a log entry.
 *
 * @param commands the number of commands written
 * @param entries the number of log entries that held the commands, or of syncs if the server does
 *     not count entries
 * @param failures the number of failed requests, as the servers count them
 * @param wakeUps the voluntary context switches of all nodes
 * @param allocatedBytes the bytes that all nodes have allocated in their heaps
 */
public record Shared(
    double commands, double entries, double failures, double wakeUps, double allocatedBytes) {
  public static final Shared MISSING =
      new Shared(Double.NaN, Double.NaN, Double.NaN, Double.NaN, Double.NaN);

  /** Returns the difference from earlier counters. */
  public Shared since(Shared before) {
    return new Shared(
        commands - before.commands,
        entries - before.entries,
        failures - before.failures,
        wakeUps - before.wakeUps,
        allocatedBytes - before.allocatedBytes);
  }

  public RequestCost perRequest(double requests) {
    return new RequestCost(wakeUps / requests, allocatedBytes / 1e3 / requests);
  }

  public double commandsPerEntry() {
    return commands / entries;
  }
}
