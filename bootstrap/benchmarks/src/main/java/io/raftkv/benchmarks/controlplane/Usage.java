package io.raftkv.benchmarks.controlplane;

import io.raftkv.benchmarks.cluster.Servers;
import io.raftkv.benchmarks.cluster.Shared;
import java.io.IOException;
import java.time.Duration;

/**
 * The processor time and the log entries of a cluster during some work.
 *
 * @param cpuSeconds the processor time of all nodes
 * @param compilerPercent the share of the JIT compilers in this time
 * @param counted the growth of the counters
 */
record Usage(double cpuSeconds, double compilerPercent, Shared counted) {
  static final Usage MISSING = new Usage(Double.NaN, Double.NaN, Shared.MISSING);

  /** A measurement that has begun. No node may restart before its end. */
  record Meter(Servers servers, Shared counters, Duration compilerCpu, Duration cpu) {
    Usage stop() throws IOException, InterruptedException {
      double all = seconds(servers.cpu().minus(cpu));
      servers.checkAlive();
      double compilers = seconds(servers.compilerCpu().minus(compilerCpu));
      return new Usage(all, 100 * compilers / all, servers.counters().since(counters));
    }
  }

  /** Begins a measurement. The requests for metrics lie outside the measured time. */
  static Meter start(Servers servers) throws IOException, InterruptedException {
    return new Meter(servers, servers.counters(), servers.compilerCpu(), servers.cpu());
  }

  double commandsPerEntry() {
    return counted.commandsPerEntry();
  }

  static double seconds(Duration time) {
    return time.toNanos() / 1e9;
  }
}
