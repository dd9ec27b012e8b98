package io.raftkv.benchmarks.cluster;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The processor time of the JIT compiler threads of other processes. Not thread-safe. */
final class CompilerClock {
  private static final Pattern COMPILER = Pattern.compile("\\(C[12] CompilerThre\\) (.*)");
  private static final int MILLIS_PER_TICK = 10;
  private static final int USER = 11; // the field's index after the thread's name
  private static final int SYSTEM = 12;

  /** The last reading of each thread. On many cores, a JVM ends its spare compiler threads. */
  private final Map<Path, Long> ticks = new HashMap<>();

  /** Returns the time used so far. A thread that has ended counts up to its last reading. */
  Duration read(List<Process> processes) throws IOException {
    for (Process process : processes) {
      Path tasks = Path.of("/proc/" + process.pid() + "/task");
      try (DirectoryStream<Path> threads = Files.newDirectoryStream(tasks)) {
        threads.forEach(this::readThread);
      }
    }
    return Duration.ofMillis(
        MILLIS_PER_TICK * ticks.values().stream().mapToLong(Long::longValue).sum());
  }

  private void readThread(Path thread) {
    try {
      Matcher stat = COMPILER.matcher(Files.readString(thread.resolve("stat")));
      if (stat.find()) {
        String[] fields = stat.group(1).split(" ", -1);
        ticks.put(thread, Long.parseLong(fields[USER]) + Long.parseLong(fields[SYSTEM]));
      }
    } catch (IOException ended) {
      // The thread has ended since the folder was listed.
    }
  }
}
