package io.raftkv.benchmarks.cluster;

/**
 * The counters of a cluster since its start. They show how many requests share a log entry or a
 * confirmation.
 *
 * @param commands the number of commands written
 * @param entries the number of log entries that held the commands, or of syncs if the server does
 *     not count entries
 * @param reads the number of reads that the leader confirmed
 * @param confirmations the number of confirmations for these reads
 * @param failures the number of failed requests, as the servers count them
 */
public record Shared(
    double commands, double entries, double reads, double confirmations, double failures) {
  /** Returns the difference from earlier counters. */
  public Shared since(Shared before) {
    return new Shared(
        commands - before.commands,
        entries - before.entries,
        reads - before.reads,
        confirmations - before.confirmations,
        failures - before.failures);
  }

  public double commandsPerEntry() {
    return commands / entries;
  }

  double readsPerConfirmation() {
    return reads / confirmations;
  }
}
