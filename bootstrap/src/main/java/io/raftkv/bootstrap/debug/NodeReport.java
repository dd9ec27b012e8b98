package io.raftkv.bootstrap.debug;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.management.HotSpotDiagnosticMXBean;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.raftkv.adapters.raft.options.DebugFile;
import io.raftkv.adapters.storage.offline.restore.WorkFolder;
import io.raftkv.bootstrap.config.Configuration;
import io.raftkv.bootstrap.config.Settings;
import java.io.IOException;
import java.io.OutputStream;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** The files that this node contributes to a bug report. Thread-safe. */
public final class NodeReport {
  /** The free space that the files of the JVM need at most. */
  static final long SCRATCH_BYTES = 32L << 20;

  /** The time that the files may take, besides the length of the recording. */
  static final Duration TIMEOUT = Duration.ofSeconds(15);

  private static final int TEXT_BYTES_MAX = 256 << 10;

  private final FileJob status = new FileJob("status.json", TEXT_BYTES_MAX);
  private final FileJob settings = new FileJob("settings.yaml", TEXT_BYTES_MAX);
  private final FileJob metrics = new FileJob("metrics.txt", TEXT_BYTES_MAX);
  private final FileJob threads = new FileJob("threads.txt", TEXT_BYTES_MAX);
  private final FileJob recording = new FileJob("recording.jfr", 1 << 20);
  private final Configuration configuration;
  private final StatusFile statusFile;
  private final PrometheusMeterRegistry registry;

  public NodeReport(
      Configuration configuration, StatusFile statusFile, PrometheusMeterRegistry registry) {
    this.configuration = configuration;
    this.statusFile = statusFile;
    this.registry = registry;
  }

  /** Makes the files, with a flight recording unless its seconds are 0. Does not block. */
  public CompletableFuture<List<DebugFile>> collect(int seconds) {
    Path temporary = Path.of(System.getProperty("java.io.tmpdir"));
    Path data = configuration.value(Settings.DATA_DIR);
    Duration timeout = TIMEOUT.plusSeconds(seconds);
    List<CompletableFuture<DebugFile>> files = new ArrayList<>();
    files.add(threads.run(out -> writeThreads(temporary, data, out), timeout));
    files.add(status.run(out -> out.write(statusFile.text().getBytes(UTF_8)), timeout));
    files.add(
        settings.run(out -> out.write(configuration.printForStrangers().getBytes(UTF_8)), timeout));
    files.add(metrics.run(registry::scrape, timeout));
    if (seconds > 0) {
      files.add(
          recording.run(
              out -> FlightRecording.write(Duration.ofSeconds(seconds), temporary, out), timeout));
    }
    return CompletableFuture.allOf(files.toArray(CompletableFuture[]::new))
        .thenApply(_ -> files.stream().map(CompletableFuture::join).toList());
  }

  /** Writes the stacks of all threads. Only a dump to a file includes the virtual ones. */
  static void writeThreads(Path temporary, Path data, OutputStream out) throws IOException {
    try (WorkFolder folder = scratchIn(hasRoom(temporary) ? temporary : data)) {
      Path file = folder.path().resolve("threads.txt");
      ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class)
          .dumpThreads(file.toString(), HotSpotDiagnosticMXBean.ThreadDumpFormat.TEXT_PLAIN);
      Files.copy(file, out);
    }
  }

  static boolean hasRoom(Path parent) {
    return Files.isWritable(parent) && parent.toFile().getUsableSpace() >= SCRATCH_BYTES;
  }

  /** Returns a private folder for the files that the JVM can write only to a disk. */
  static WorkFolder scratchIn(Path parent) throws IOException {
    return new WorkFolder(Files.createTempDirectory(parent.toAbsolutePath(), "raftkv-debug-"));
  }
}
