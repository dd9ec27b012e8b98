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
 * @param commandsPerEntry the number of puts that share a log entry, or a sync of the log
 */
record Sample(
    double perSecond,
    double p50Micros,
    double p99Micros,
    double serverCpuMicros,
    double commandsPerEntry,
    RequestCost cost) {
  static final Sample MISSING =
      new Sample(Double.NaN, Double.NaN, Double.NaN, Double.NaN, Double.NaN, RequestCost.MISSING);

  private static final double MICROS = 1e6;
  private static final double NANOS = 1e9;

  /** The load of one measurement. */
  interface Load {
    Generated run(Servers servers) throws IOException, InterruptedException;
  }

  /**
   * Runs the load and measures it.
   *
   * @throws IllegalStateException if a request failed, because failed requests would look fast
   */
  static Sample take(Servers servers, Load load) throws IOException, InterruptedException {
    Shared countedBefore = servers.counters();
    Duration serversBefore = servers.cpu();
    Generated generated = load.run(servers);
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
    return new Sample(
        generated.requests() / generated.seconds(),
        generated.p50Micros(),
        generated.p99Micros(),
        computed * MICROS / generated.requests(),
        counted.commandsPerEntry(),
        counted.perRequest((double) generated.requests()));
  }

  /** Returns the median of each figure. */
  static Sample median(List<Sample> samples) {
    return new Sample(
        median(samples, Sample::perSecond),
        median(samples, Sample::p50Micros),
        median(samples, Sample::p99Micros),
        median(samples, Sample::serverCpuMicros),
        median(samples, Sample::commandsPerEntry),
        new RequestCost(
            median(samples, sample -> sample.cost.wakeUps()),
            median(samples, sample -> sample.cost.allocatedKilobytes())));
  }

  private static double median(List<Sample> samples, ToDoubleFunction<Sample> figure) {
    return Figure.median(samples.stream().mapToDouble(figure).toArray());
  }
}
