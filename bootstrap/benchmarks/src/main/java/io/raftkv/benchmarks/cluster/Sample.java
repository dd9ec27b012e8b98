package io.raftkv.benchmarks.cluster;

import io.raftkv.benchmarks.report.Figure;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.function.ToDoubleFunction;

/**
 * One measurement, or the medians of several.
 *
 * @param perSecond the requests per second
 * @param p50Micros the median latency
 * @param p99Micros the 99th percentile of the latencies
 * @param serverCpuMicros the processor time of all servers for each request
 * @param generatorCpuMicros the processor time of the load generator for each request
 * @param generatorCores the share of one core that the load generator used; the generator has one
 *     thread
 * @param otherCores the number of cores that other programs used
 * @param commandsPerEntry the number of puts that share a log entry, or a sync of the log
 * @param readsPerConfirmation the number of reads that share one confirmation by the leader
 */
record Sample(
    double perSecond,
    double p50Micros,
    double p99Micros,
    double serverCpuMicros,
    double generatorCpuMicros,
    double generatorCores,
    double otherCores,
    double commandsPerEntry,
    double readsPerConfirmation) {
  private static final double MICROS = 1e6;
  private static final double NANOS = 1e9;

  /** The load of one measurement. */
  interface Load {
    Generated run() throws IOException, InterruptedException;
  }

  /**
   * Runs the load and measures it.
   *
   * @throws IllegalStateException if a request failed, because failed requests would look fast
   */
  static Sample take(Servers servers, Load load) throws IOException, InterruptedException {
    Shared countedBefore = servers.counters();
    Duration serversBefore = servers.cpu();
    CpuClock machineBefore = CpuClock.now();
    long began = System.nanoTime();
    Generated generated = load.run();
    double seconds = (System.nanoTime() - began) / NANOS;
    CpuClock machine = CpuClock.now();
    double computed = servers.cpu().minus(serversBefore).toNanos() / NANOS;
    Shared counted = servers.counters().since(countedBefore);
    servers.checkLeader();
    if (generated.failed() != 0 || counted.failures() > generated.inFlight()) {
      throw new IllegalStateException(
          servers.name()
              + " failed "
              + generated.failed()
              + " requests, by its own count "
              + counted.failures());
    }
    double generator = machine.childrenSeconds() - machineBefore.childrenSeconds();
    double others = machine.allSeconds() - machineBefore.allSeconds() - computed - generator;
    return new Sample(
        generated.requests() / generated.seconds(),
        generated.p50Micros(),
        generated.p99Micros(),
        computed * MICROS / generated.requests(),
        generator * MICROS / generated.requests(),
        generator / seconds,
        others / seconds,
        counted.commandsPerEntry(),
        counted.readsPerConfirmation());
  }

  /** Returns the median of each figure. */
  static Sample median(List<Sample> samples) {
    return new Sample(
        median(samples, Sample::perSecond),
        median(samples, Sample::p50Micros),
        median(samples, Sample::p99Micros),
        median(samples, Sample::serverCpuMicros),
        median(samples, Sample::generatorCpuMicros),
        median(samples, Sample::generatorCores),
        median(samples, Sample::otherCores),
        median(samples, Sample::commandsPerEntry),
        median(samples, Sample::readsPerConfirmation));
  }

  private static double median(List<Sample> samples, ToDoubleFunction<Sample> figure) {
    return Figure.median(samples.stream().mapToDouble(figure).toArray());
  }
}
