package io.raftkv.bootstrap.metrics;

import com.sun.management.UnixOperatingSystemMXBean;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Supplier;

/** The metrics of the process under the names that Prometheus's own clients use. */
final class ProcessGauges {
  private static final Path STATUS = Path.of("/proc/self/status");

  private ProcessGauges() {}

  /** Registers the metrics that this operating system has. */
  static void bind(MeterRegistry registry) {
    gauge(
        registry,
        "process_start_time_seconds",
        "when the process started",
        () -> ManagementFactory.getRuntimeMXBean().getStartTime() / 1e3);
    if (ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean unix) {
      gauge(registry, "process_open_fds", "open files", unix::getOpenFileDescriptorCount);
      gauge(
          registry, "process_max_fds", "the limit of open files", unix::getMaxFileDescriptorCount);
      FunctionCounter.builder(
              "process_cpu_seconds", unix, system -> system.getProcessCpuTime() / 1e9)
          .description("the processor time of all threads")
          .register(registry);
    }
    if (Files.isReadable(STATUS)) {
      gauge(registry, "process_resident_memory_bytes", "memory in use", () -> bytes("VmRSS:"));
      gauge(registry, "process_virtual_memory_bytes", "reserved addresses", () -> bytes("VmSize:"));
    }
  }

  private static void gauge(
      MeterRegistry registry, String name, String help, Supplier<Number> value) {
    Gauge.builder(name, value).description(help).register(registry);
  }

  private static double bytes(String field) {
    try {
      return Files.readAllLines(STATUS).stream()
          .filter(line -> line.startsWith(field))
          .mapToDouble(line -> 1024.0 * Long.parseLong(line.replaceAll("\\D", "")))
          .findFirst()
          .orElse(Double.NaN);
    } catch (IOException _) {
      return Double.NaN; // the process may have too many open files
    }
  }
}
